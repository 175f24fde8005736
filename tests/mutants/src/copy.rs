//! Writing the copy of the workspace that has the bugs.

use std::collections::HashSet;
use std::fmt::Write;
use std::path::{Path, PathBuf};
use std::{fs, io};

use walkdir::WalkDir;

use crate::change::{Change, apply, changes};
use crate::table::Table;

/// What the library is built from, and the other members of the workspace, without which Cargo does not read it.
const COPIED: &[&str] = &[
    "Cargo.toml",
    "Cargo.lock",
    "build.rs",
    "cbindgen.toml",
    "rust",
    "tests/abi",
    "tests/fuzz/targets",
    "tests/mutants",
    "tests/shortcuts",
];

/// Lines at the end of a crate's root that take in a module of the copy.
const MODULES: &[(&str, &str)] = &[
    ("rust/cel/src/lib.rs", "\npub mod planted;\nextern crate self as celgate_cel;\n"),
    ("rust/policy/src/lib.rs", "\npub use celgate_cel::planted;\n"),
    ("rust/ffi/src/lib.rs", "\nmod planted;\n"),
];

/// The files of the copy with their contents.
pub(crate) fn files(root: &Path, table: &Table) -> Result<Vec<(PathBuf, Vec<u8>)>, String> {
    let changes = changes(table);
    let (mut seen, mut lost) = (HashSet::new(), Vec::new());
    let mut files = vec![
        ("rust/cel/src/planted.rs".into(), format!("{}{}", include_str!("planted.rs.txt"), bugs(table)).into_bytes()),
        ("rust/ffi/src/planted.rs".into(), include_bytes!("calls.rs.txt").to_vec()),
    ];
    for entry in COPIED.iter().flat_map(|path| WalkDir::new(root.join(path))) {
        let entry = entry.map_err(|error| error.to_string())?;
        if !entry.file_type().is_file() {
            continue;
        }
        let path = entry.path().strip_prefix(root).map_err(|error| error.to_string())?;
        let mut content = fs::read(entry.path()).map_err(|error| format!("{}: {error}", path.display()))?;
        let here: Vec<&Change<'_>> = changes.iter().filter(|change| Path::new(change.file) == path).collect();
        if !here.is_empty() {
            let source = String::from_utf8(content).map_err(|error| format!("{}: {error}", path.display()))?;
            seen.extend(here.iter().map(|change| change.file));
            content = match apply(&source, &here) {
                Ok(changed) => changed.into_bytes(),
                Err(error) => {
                    lost.push(error);
                    continue;
                }
            };
        }
        if let Some((_, lines)) = MODULES.iter().find(|(file, _)| Path::new(file) == path) {
            content.extend_from_slice(lines.as_bytes());
        }
        files.push((path.to_owned(), content));
    }
    for change in changes.iter().filter(|change| !seen.contains(change.file)) {
        lost.push(format!("{} no longer applies: there is no file {}", change.name, change.file));
    }
    if lost.is_empty() { Ok(files) } else { Err(lost.join("\n")) }
}

/// The table of bugs that the copy's own calls read.
fn bugs(table: &Table) -> String {
    let mut text = "/// All bugs; the first has the number 1.\npub static BUGS: &[Bug] = &[\n".to_owned();
    for bug in &table.bugs {
        let found_by = bug.found_by.iter().fold(0, |bits, comparison| bits | *comparison as u32);
        let _ = writeln!(text, "    (c{:?}, {found_by}, {}),", bug.name, bug.in_prefilter);
    }
    text + "];\n"
}

/// Writes the files whose contents changed, so that Cargo compiles only these. Removes files that are no longer in the
/// workspace.
pub(crate) fn write(into: &Path, files: &[(PathBuf, Vec<u8>)]) -> io::Result<usize> {
    let mut written = 0;
    for (path, content) in files {
        let path = into.join(path);
        if fs::read(&path).is_ok_and(|old| old == *content) {
            continue;
        }
        if let Some(directory) = path.parent() {
            fs::create_dir_all(directory)?;
        }
        fs::write(&path, content)?;
        written += 1;
    }
    let wanted: HashSet<PathBuf> = files.iter().map(|(path, _)| into.join(path)).collect();
    for entry in COPIED.iter().map(|path| into.join(path)).filter(|path| path.is_dir()).flat_map(WalkDir::new) {
        let entry = entry?;
        if entry.file_type().is_file() && !wanted.contains(entry.path()) {
            fs::remove_file(entry.path())?;
        }
    }
    Ok(written)
}

#[cfg(test)]
mod tests {
    use std::fs;
    use std::path::{Path, PathBuf};

    use super::{COPIED, files, write};
    use crate::table::Table;

    fn root() -> PathBuf {
        Path::new(env!("CARGO_MANIFEST_DIR")).join("../..")
    }

    #[test]
    fn every_bug_applies() {
        let table = Table::load().unwrap();
        if let Err(error) = files(&root(), &table) {
            panic!("{error}\nChange the entry in tests/mutants to match the source.");
        }
    }

    #[test]
    fn every_member_of_the_workspace_is_copied() {
        let manifest: toml::Table = fs::read_to_string(root().join("Cargo.toml")).unwrap().parse().unwrap();
        for member in manifest["workspace"]["members"].as_array().unwrap() {
            let member = Path::new(member.as_str().unwrap());
            assert!(COPIED.iter().any(|copied| member.starts_with(copied)), "add {} to COPIED", member.display());
        }
    }

    #[test]
    fn a_lost_file_is_an_error() {
        let mut table = Table::load().unwrap();
        table.bugs.truncate(1);
        table.prefilters.clear();
        table.bugs[0].file = "rust/cel/src/lost.rs".to_owned();
        let error = files(&root(), &table).unwrap_err();
        assert_eq!(
            error,
            format!("the bug {} no longer applies: there is no file rust/cel/src/lost.rs", table.bugs[0].name)
        );
    }

    #[test]
    fn only_changes_are_written() {
        let into = tempfile::tempdir().unwrap();
        let file = |path: &str, content: &str| (PathBuf::from(path), content.as_bytes().to_vec());
        let first = [file("rust/a.rs", "a"), file("rust/b/c.rs", "c")];
        assert_eq!(write(into.path(), &first).unwrap(), 2);
        assert_eq!(write(into.path(), &first).unwrap(), 0);
        assert_eq!(write(into.path(), &[file("rust/a.rs", "b")]).unwrap(), 1);
        assert_eq!(fs::read(into.path().join("rust/a.rs")).unwrap(), b"b");
        assert!(!into.path().join("rust/b/c.rs").exists());
    }
}
