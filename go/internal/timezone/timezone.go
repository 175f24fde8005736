// Package timezone answers the core's questions about time zones from Go's package time, which upstream's CEL library
// uses, too.
package timezone

import (
	"encoding/binary"
	"hash/maphash"
	"math"
	"time"

	"github.com/celgate/celgate/go/internal/bounded"
	"github.com/celgate/celgate/go/internal/wire"
)

// Kind is the questions' kind (docs/reference/abi.md, "Questions and answers").
const Kind = "timeZone"

// locations are the zones that were found. Without the cache, Go would read a zone's file each time. Policies name few zones,
// but requests can name any, and in many spellings.
var locations = bounded.Cache[zone]{Limit: 4 << 20}

// locationBytes is the memory of a zone with many transitions.
const locationBytes = 6 << 10

var nameSeed = maphash.MakeSeed()

type zone struct {
	name     string
	location *time.Location
}

// Answer answers the question with this id: the periods of a zone from a time on, in seconds since the epoch.
func Answer(answers *wire.Answers, id uint32, name string, seconds int64) {
	location, err := load(name)
	if err != nil {
		answers.Add(id, wire.Failed, []byte(err.Error()))
		return
	}
	answers.Add(id, wire.Answered, periods(location, seconds))
}

func load(name string) (*time.Location, error) {
	hash := maphash.String(nameSeed, name)
	hasKey := func(known *zone) bool { return known.name == name }
	if known := locations.Find(hash, hasKey); known != nil {
		return known.location, nil
	}
	location, err := time.LoadLocation(name)
	if err == nil {
		locations.Add(hash, hasKey, zone{name, location}, locationBytes+len(name))
	}
	return location, err
}

// maxPeriods is the number of periods in one answer. They cover some years, so that a list of times does not need a
// question for each.
const maxPeriods = 16

// periods encodes the period that contains seconds, and some that follow.
func periods(location *time.Location, seconds int64) []byte {
	var data []byte
	for range maxPeriods {
		var end int64
		if data, end = appendPeriod(data, location, seconds); end == math.MaxInt64 {
			break
		}
		seconds = end
	}
	return data
}

// appendPeriod appends the period around seconds in which the zone's offset does not change. It also returns its end.
func appendPeriod(data []byte, location *time.Location, seconds int64) ([]byte, int64) {
	at := func(seconds int64) time.Time { return time.Unix(seconds, 0).In(location) }
	now := at(seconds)
	abbreviation, offset := now.Zone()
	same := func(seconds int64) bool {
		otherAbbreviation, otherOffset := at(seconds).Zone()
		return otherAbbreviation == abbreviation && otherOffset == offset
	}
	start, end := int64(math.MinInt64), int64(math.MaxInt64)
	from, to := now.ZoneBounds()
	if !from.IsZero() {
		start = from.Unix()
	}
	if !to.IsZero() {
		end = to.Unix()
	}
	// If a zone's rules begin or end within a year, Go returns the bounds of the year.
	if start > seconds || start != math.MinInt64 && !same(start) {
		start = seconds
	}
	if end <= seconds || end != math.MaxInt64 && !same(end-1) {
		end = max(seconds, seconds+1) // the last second of all wraps around
	}
	data = binary.LittleEndian.AppendUint64(data, uint64(start))
	data = binary.LittleEndian.AppendUint64(data, uint64(end))
	data = binary.LittleEndian.AppendUint32(data, uint32(int32(offset)))
	data = binary.LittleEndian.AppendUint32(data, uint32(len(abbreviation)))
	return append(data, abbreviation...), end
}
