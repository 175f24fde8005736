//! Reads the core's reports (docs/reference/abi.md, "The report").

use crate::error::Error;

/// An entry of a report. Entries that only metrics need are left out.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct Entry<'a> {
    /// The index of the policy.
    pub(crate) policy: u32,
    /// The index of the binding.
    pub(crate) binding: Option<u32>,
    pub(crate) event: Event<'a>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Event<'a> {
    /// A validation is false or failed, and the binding's actions decide what follows.
    Failure { expression: u32, reason: &'a str, message: &'a str },
    /// An audit annotation.
    Annotation { key: &'a str, value: &'a str },
    /// An error that denies the request whatever the binding's actions are.
    Denial { message: &'a str },
}

/// The entries of a report, in their order.
pub(crate) fn entries(report: &[u8]) -> Result<Vec<Entry<'_>>, Error> {
    let mut reader = Reader(report);
    let mut entries = Vec::new();
    while !reader.0.is_empty() {
        let entry = reader.entry().ok_or_else(|| Error::Internal("malformed report".to_owned()))?;
        entries.extend(entry);
    }
    Ok(entries)
}

struct Reader<'a>(&'a [u8]);

impl<'a> Reader<'a> {
    /// The next entry; `Some(None)` if it is left out, `None` if it is malformed.
    fn entry(&mut self) -> Option<Option<Entry<'a>>> {
        let (kind, policy, binding) = (self.number()?, self.number()?, self.number()?);
        let event = match kind {
            1 => {
                let (expression, action, _) = (self.number()?, self.number()?, self.number()?);
                let (reason, message) = (self.text()?, self.text()?);
                if action == 0 {
                    return Some(None);
                }
                Event::Failure { expression, reason, message }
            }
            2 => Event::Annotation { key: self.text()?, value: self.text()? },
            3 => {
                self.text()?;
                Event::Denial { message: self.text()? }
            }
            4 => Event::Denial { message: self.text()? },
            5 => {
                for _ in 0..3 {
                    self.number()?;
                }
                return Some(None);
            }
            _ => return None,
        };
        Some(Some(Entry { policy, binding: (binding != u32::MAX).then_some(binding), event }))
    }

    fn number(&mut self) -> Option<u32> {
        let (head, tail) = self.0.split_first_chunk()?;
        self.0 = tail;
        Some(u32::from_le_bytes(*head))
    }

    fn text(&mut self) -> Option<&'a str> {
        let length = self.number()? as usize;
        let (head, tail) = self.0.split_at_checked(length)?;
        self.0 = tail;
        std::str::from_utf8(head).ok()
    }
}
