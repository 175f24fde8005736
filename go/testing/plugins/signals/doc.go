// Package signals tests what the plugins tell operators: panics, hits of celgate's own limits, and the time of each policy. Its
// tests read the metrics of the process and limit its memory, so they have a process of their own.
package signals
