//! Suggests declared names for undeclared ones, as cel-go does since 0.30 (`common/env/catalog.go`).

use std::collections::HashMap;

use crate::env::Env;

/// Products of two names' lengths beyond this are not compared.
const MAX_COMPARISONS: usize = 64 * 64;

/// The suggestions of one check. They are cached because a search is slow, and macros can copy a name thousands of times.
#[derive(Default)]
pub(super) struct Suggestions(HashMap<String, Option<String>>);

impl Suggestions {
    /// The end of the message about an undeclared name, such as " (did you mean 'size'?)". `None` if nothing resembles
    /// the name. The text is empty if something has exactly this name, but is of another kind.
    pub(super) fn get(&mut self, env: &Env, name: &str) -> Option<&str> {
        self.0.entry(name.to_owned()).or_insert_with(|| suggestion(env, name)).as_deref()
    }
}

fn suggestion(env: &Env, name: &str) -> Option<String> {
    let names = env.names();
    if names.contains(&name) {
        return Some(String::new());
    }
    match *similar(&names, name).as_slice() {
        [] => None,
        [only] => Some(format!(" (did you mean '{only}'?)")),
        [first, second, ..] => Some(format!(" (did you mean '{first}' or '{second}'?)")),
    }
}

/// The names that need the fewest changes, or else those that begin with `name`. Short ones come first.
fn similar<'n>(names: &[&'n str], name: &str) -> Vec<&'n str> {
    let most = match name.len() {
        0..=3 => 1,
        4..=8 => 2,
        len => len / 3,
    };
    let has_dot = name.contains('.');
    let candidates = names.iter().copied().filter(|candidate| candidate.contains('.') == has_dot);
    let near: Vec<(usize, &str)> = candidates
        .clone()
        .filter_map(|candidate| Some((distance(name, candidate)?, candidate)))
        .filter(|(distance, _)| *distance <= most)
        .collect();
    let least = near.iter().map(|(distance, _)| *distance).min();
    let mut found: Vec<&str> = match least {
        Some(least) => near.into_iter().filter(|(distance, _)| *distance == least).map(|(_, name)| name).collect(),
        None if name.len() >= 2 => candidates.filter(|candidate| candidate.starts_with(name)).collect(),
        None => Vec::new(),
    };
    found.sort_unstable_by_key(|name| (name.len(), *name));
    found.dedup();
    found
}

/// The number of insertions, deletions, substitutions and swaps of neighbours that turn one name into the other. `None`
/// if cel-go gives up.
fn distance(a: &str, b: &str) -> Option<usize> {
    let (a, b): (Vec<char>, Vec<char>) = (a.chars().collect(), b.chars().collect());
    let (long, short) = (a.len().max(b.len()), a.len().min(b.len()));
    if short == 0 || (long >= 16 && long * 2 >= short * 3) {
        return Some(long - short);
    }
    if long * short > MAX_COMPARISONS {
        return None;
    }
    // The last three rows of the table of distances between beginnings of the names.
    let mut before: Vec<usize> = Vec::new();
    let mut above: Vec<usize> = (0..=b.len()).collect();
    for (i, x) in a.iter().enumerate() {
        let mut row = vec![i + 1];
        for (j, y) in b.iter().enumerate() {
            let at = |row: &[usize], column: usize| row.get(column).copied().unwrap_or(usize::MAX);
            let changed = at(&above, j) + usize::from(x != y);
            let mut least = changed.min(at(&above, j + 1) + 1).min(at(&row, j) + 1);
            if i > 0 && j > 0 && Some(x) == b.get(j - 1) && a.get(i - 1) == Some(y) {
                least = least.min(at(&before, j - 1) + 1);
            }
            row.push(least);
        }
        if row.iter().min().is_some_and(|least| *least > long / 3) {
            return None;
        }
        before = std::mem::replace(&mut above, row);
    }
    above.last().copied()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn distance_counts_changes_and_swaps() {
        for (a, b, expected) in
            [("size", "size", 0), ("siez", "size", 1), ("sizes", "size", 1), ("strong", "string", 1)]
        {
            assert_eq!(distance(a, b), Some(expected), "{a} {b}");
        }
        assert_eq!(distance("abcdefgh", "stuvwxyz"), None);
    }

    #[test]
    fn nearest_names_come_first() {
        let names = ["exists", "exists_one", "existsOne", "lists.range", "lowerAscii"];
        assert_eq!(similar(&names, "exist"), ["exists"]);
        assert_eq!(similar(&names, "list.range"), ["lists.range"]);
        assert_eq!(similar(&names, "lo"), ["lowerAscii"]);
        assert!(similar(&names, "nope").is_empty());
    }
}
