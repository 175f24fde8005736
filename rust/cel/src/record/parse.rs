//! Checks the bytes of a record once, so that reading it needs only Rust's bounds checks.

use super::shapes::NONE;
use super::{CELL, Cell, MAGIC, Record, Shapes, Tag};

/// Why bytes are not a record.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum RecordError {
    /// Shorter than its header or the sizes in it.
    Truncated,
    /// Not this format or version.
    Magic,
    /// The heap is not UTF-8.
    Utf8,
    /// A cell points outside the record, or backwards, or has an unknown tag or shape.
    Cell,
}

impl<'a> Record<'a> {
    /// As [`Self::parse_shaped`], for a record without shapes.
    pub fn parse(bytes: &'a [u8]) -> Result<Record<'a>, RecordError> {
        Record::parse_shaped(bytes, &NONE)
    }

    /// Reads the header and checks every cell: its tag, bounds and shape. Children must lie after their parent, so that
    /// there are no cycles.
    pub fn parse_shaped(bytes: &'a [u8], shapes: &'a Shapes) -> Result<Record<'a>, RecordError> {
        let (header, rest) = bytes.split_first_chunk::<16>().ok_or(RecordError::Truncated)?;
        let header = Cell::decode(header);
        // The header is laid out like a cell. The magic is in place of tag, flags and number, and the cell count in
        // place of the length. The payload consists of the heap size and the number of roots.
        let magic = bytes.first_chunk::<4>().map(|magic| u32::from_le_bytes(*magic));
        if magic != Some(MAGIC) {
            return Err(RecordError::Magic);
        }
        let count = header.len as usize;
        let heap_len = (header.payload & 0xffff_ffff) as usize;
        let roots = (header.payload >> 32) as u32;
        let (cells, rest) = rest.split_at_checked(count.saturating_mul(CELL)).ok_or(RecordError::Truncated)?;
        let (heap, _) = rest.split_at_checked(heap_len).ok_or(RecordError::Truncated)?;
        let heap = std::str::from_utf8(heap).map_err(|_| RecordError::Utf8)?;
        let (cells, _) = cells.as_chunks::<CELL>();
        if roots as usize > count {
            return Err(RecordError::Cell);
        }
        let mut record = Record { cells, heap, shapes, roots, longest: 0, largest: 0, reflexive: true, plain: false };
        // In ASCII, every range is on character boundaries.
        let ascii = heap.is_ascii();
        for (index, cell) in cells.iter().enumerate() {
            let cell = Cell::decode(cell);
            record.largest = record.largest.max(cell.len);
            match cell.tag {
                Tag::STRING | Tag::ERROR => {
                    record.reflexive &= cell.tag == Tag::STRING;
                    let end = cell.payload.checked_add(cell.len.into()).filter(|&end| end <= heap.len() as u64);
                    if end.is_none_or(|end| !ascii && heap.get(cell.payload as usize..end as usize).is_none()) {
                        return Err(RecordError::Cell);
                    }
                }
                Tag::LIST | Tag::MAP | Tag::STRUCT => {
                    record.check_children(index, cell).ok_or(RecordError::Cell)?;
                    if !cell.is_shaped() {
                        record.longest = record.longest.max(cell.len);
                    }
                }
                Tag::DOUBLE => record.reflexive &= !f64::from_bits(cell.payload).is_nan(),
                tag if tag > Tag::ERROR => return Err(RecordError::Cell),
                _ => {}
            }
        }
        Ok(record)
    }

    /// `None` if the children of a list, map or struct are not what the format allows.
    fn check_children(&self, index: usize, cell: Cell) -> Option<()> {
        if cell.tag == Tag::LIST {
            let children = self.children(index, cell, cell.len as usize)?;
            return (!children.iter().any(|child| child[0] == Tag::ABSENT)).then_some(());
        }
        if cell.is_shaped() {
            self.children(index, cell, cell.len as usize)?;
            // The writer may add one value, which stands for all fields that the shape does not name.
            let names = self.shapes.names(cell.number)?.len();
            return matches!((cell.len as usize).checked_sub(names), Some(0 | 1)).then_some(());
        }
        let children = self.children(index, cell, (cell.len as usize).checked_mul(2)?)?;
        let (pairs, _) = children.as_chunks::<2>();
        let is_map = cell.tag == Tag::MAP;
        let wrong = |[key, value]: &[[u8; CELL]; 2]| key[0] != Tag::STRING || (is_map && value[0] == Tag::ABSENT);
        (!pairs.iter().any(wrong)).then_some(())
    }

    fn children(&self, parent: usize, cell: Cell, count: usize) -> Option<&'a [[u8; CELL]]> {
        let start = usize::try_from(cell.payload).ok()?;
        if count > 0 && start <= parent {
            return None;
        }
        let end = start.checked_add(count)?;
        if count == 0 {
            return Some(&[]);
        }
        self.cells.get(start..end)
    }
}
