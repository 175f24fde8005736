//! The time zones of the caller's machine. Answers are kept for later requests.

use std::collections::HashMap;

use celgate_cel::time::zone::ZoneOffset;
use serde::Deserialize;

use crate::encoding::reader::Reader;

/// All answers about time zones so far.
#[derive(Debug, Default)]
pub(crate) struct TimeZones {
    /// The known periods of each zone, by their start.
    known: HashMap<String, Vec<Period>>,
    periods: usize,
    /// The errors of Go for unknown names. They are kept for one request only, because zones can be installed later.
    failed: HashMap<String, String>,
}

/// A period in which the offset of a zone does not change.
#[derive(Debug)]
struct Period {
    start: i64,
    /// The first second after the period; `i64::MAX` if it never ends.
    end: i64,
    east: i32,
    abbreviation: String,
}

impl Period {
    fn read(reader: &mut Reader<'_>) -> Option<Period> {
        let (start, end) = (reader.signed_64()?, reader.signed_64()?);
        let (east, abbreviation) = (reader.number()?.cast_signed(), reader.text()?.to_owned());
        Some(Period { start, end, east, abbreviation })
    }

    fn contains(&self, seconds: i64) -> bool {
        self.start <= seconds && (seconds < self.end || self.end == i64::MAX)
    }
}

/// Periods that are kept from one request to the next. Policies name few zones and mostly use the current time.
const MAX_KEPT: usize = 1024;

/// The fields of a question.
#[derive(Deserialize)]
struct Question {
    name: String,
    seconds: i64,
}

impl TimeZones {
    pub(super) fn get(&self, name: &str, seconds: i64) -> Option<Result<ZoneOffset<'_>, &str>> {
        let Some(periods) = self.known.get(name) else {
            return self.failed.get(name).map(|error| Err(error.as_str()));
        };
        let after = periods.partition_point(|period| period.start <= seconds);
        let period = periods[..after].iter().rev().find(|period| period.contains(seconds))?;
        Some(Ok(ZoneOffset { east: period.east, abbreviation: &period.abbreviation }))
    }

    /// Adds an answer (docs/reference/abi.md, "Questions and answers"). `fields` are those of its question.
    pub(crate) fn add(&mut self, fields: &str, status: u32, content: &[u8]) -> Result<(), String> {
        let Question { name, seconds } =
            serde_json::from_str(&format!("{{{fields}}}")).map_err(|error| error.to_string())?;
        match status {
            0 => {
                let mut reader = Reader::new(content);
                let known = self.known.entry(name).or_default();
                while !reader.is_empty() {
                    let period = Period::read(&mut reader).ok_or("not a period of a time zone")?;
                    let after = known.partition_point(|other| other.start <= period.start);
                    // Several questions asked together can have the same answer.
                    if known[..after].last().is_none_or(|other| other.end < period.end) {
                        known.insert(after, period);
                        self.periods += 1;
                    }
                }
                if !known.iter().any(|period| period.contains(seconds)) {
                    return Err(format!("no period has {seconds}"));
                }
            }
            2 => {
                self.failed.insert(name, String::from_utf8_lossy(content).into_owned());
            }
            _ => return Err(format!("unknown status {status}")),
        }
        Ok(())
    }

    /// Drops what the next request must not use, and everything if it has become too much.
    pub(crate) fn trim(&mut self) {
        if !self.failed.is_empty() {
            self.failed = HashMap::new();
        }
        if self.periods > MAX_KEPT {
            *self = TimeZones::default();
        }
    }
}
