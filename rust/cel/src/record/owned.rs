//! A record that owns its bytes.

use super::shapes::NONE;
use super::{CELL, Record, RecordError};

/// A record that owns its bytes. They are checked once, when it is made.
#[derive(Clone)]
pub struct OwnedRecord {
    cells: Box<[[u8; CELL]]>,
    heap: Box<str>,
    roots: u32,
    longest: u32,
    largest: u32,
    reflexive: bool,
}

impl OwnedRecord {
    /// Checks the bytes as [`Record::parse`] does, and copies them.
    pub fn parse(bytes: &[u8]) -> Result<OwnedRecord, RecordError> {
        let record = Record::parse(bytes)?;
        Ok(OwnedRecord {
            cells: record.cells.into(),
            heap: record.heap.into(),
            roots: record.roots,
            longest: record.longest,
            largest: record.largest,
            reflexive: record.reflexive,
        })
    }

    /// The record, without checking it again.
    #[inline]
    pub fn as_record(&self) -> Record<'_> {
        Record {
            cells: &self.cells,
            heap: &self.heap,
            shapes: &NONE,
            roots: self.roots,
            longest: self.longest,
            largest: self.largest,
            reflexive: self.reflexive,
            plain: false,
        }
    }
}

impl std::fmt::Debug for OwnedRecord {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "OwnedRecord({} cells, {} bytes of text)", self.cells.len(), self.heap.len())
    }
}
