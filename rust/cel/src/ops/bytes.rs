//! Compares short byte strings. For them, a call of `memcmp` takes longer than the comparison itself.

/// Whether two byte strings are equal.
#[inline]
pub(crate) fn same_bytes(a: &[u8], b: &[u8]) -> bool {
    if a.len() != b.len() {
        return false;
    }
    // 9 to 16 bytes are compared as two words, 4 to 8 bytes as two half-words. The two may overlap.
    match (a.first_chunk::<8>(), b.first_chunk::<8>(), a.last_chunk::<8>(), b.last_chunk::<8>()) {
        (Some(a_first), Some(b_first), Some(a_last), Some(b_last)) if a.len() <= 16 => {
            a_first == b_first && a_last == b_last
        }
        (None, ..) => match (a.first_chunk::<4>(), b.first_chunk::<4>(), a.last_chunk::<4>(), b.last_chunk::<4>()) {
            (Some(a_first), Some(b_first), Some(a_last), Some(b_last)) => a_first == b_first && a_last == b_last,
            _ => a.iter().eq(b),
        },
        // Long strings can be the same memory, which Go does not read either.
        _ => std::ptr::eq(a, b) || a == b,
    }
}

/// Positions up to which trying each is faster than preparing a search.
const FEW_POSITIONS: usize = 64;

/// Whether `part` occurs in `text`.
#[inline]
pub(crate) fn contains_bytes(text: &[u8], part: &[u8]) -> bool {
    let (Some(first), Some(last)) = (part.first(), part.last()) else { return true };
    let Some(ends) = text.get(part.len() - 1..) else { return false };
    if ends.len() > FEW_POSITIONS {
        return memchr::memmem::find(text, part).is_some();
    }
    let is_at = |start: usize| text.get(start..start + part.len()).is_some_and(|window| same_bytes(window, part));
    let (Some(start_words), Some(end_words)) = (words(text, ends.len()), words(ends, ends.len())) else {
        return (0..ends.len()).any(|start| text.get(start) == Some(first) && is_at(start));
    };
    // Tests eight positions at once for the first and the last byte.
    const ONES: u64 = u64::MAX / 0xff;
    start_words.zip(end_words).any(|((position, starts), (_, ends))| {
        let differences = (starts ^ (ONES * u64::from(*first))) | (ends ^ (ONES * u64::from(*last)));
        let has_zero_byte = differences.wrapping_sub(ONES) & !differences & (ONES << 7) != 0;
        has_zero_byte && (position..position + 8).any(is_at)
    })
}

/// Words that cover the first `len` bytes, with their positions. The last two may overlap. `None` for fewer than eight.
#[inline]
fn words(bytes: &[u8], len: usize) -> Option<impl Iterator<Item = (usize, u64)>> {
    let last = len.checked_sub(8)?;
    Some((0..len.div_ceil(8)).map(move |word| {
        let position = last.min(word * 8);
        (position, bytes.get(position..).and_then(<[u8]>::first_chunk).map_or(0, |word| u64::from_le_bytes(*word)))
    }))
}

#[cfg(test)]
mod tests {
    use super::{contains_bytes, same_bytes};

    #[test]
    fn parts_are_found_at_every_position() {
        let whole = "abaabbabaaabbbababbaabababbbbaaaabcabcacbbcaacbcabaccbabcbbacaacbbcabcaabcbcaacbabcdcba";
        for text in (0..=whole.len()).map(|len| &whole[..len]) {
            for (start, len) in (0..whole.len()).flat_map(|start| (0..12).map(move |len| (start, len))) {
                let part = &whole[start..whole.len().min(start + len)];
                assert_eq!(contains_bytes(text.as_bytes(), part.as_bytes()), text.contains(part), "{part} in {text}");
            }
        }
    }

    #[test]
    fn every_length_and_every_difference() {
        let text: Vec<u8> = (0..40).collect();
        for len in 0..=text.len() {
            let a = &text[..len];
            assert!(same_bytes(a, &Vec::from(a)));
            assert!(!same_bytes(a, &text[..len.saturating_sub(1)]) || len == 0);
            for at in 0..len {
                let mut b = a.to_vec();
                b[at] ^= 0x80;
                assert!(!same_bytes(a, &b), "{len} bytes, different at {at}");
            }
        }
    }
}
