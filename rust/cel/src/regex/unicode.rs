//! Go's Unicode tables: categories, scripts and case folding.
//!
//! Go uses an older version of Unicode than regex-syntax. A test compares every class with Go's.

use std::collections::HashMap;
use std::sync::{LazyLock, OnceLock};

use regex_syntax::hir::{Class, ClassUnicode, ClassUnicodeRange, Hir, HirKind};

/// The largest code point.
pub(super) const MAX: u32 = 0x10_ffff;

/// The characters of Unicode 15.0, the version of Go's tables (`unicode.Version`).
static ASSIGNED: LazyLock<ClassUnicode> = LazyLock::new(|| {
    let mut class = query("age=15.0");
    // That version reserves some code points that will never be characters.
    class.difference(&query("Cn"));
    class
});

/// This character is a spacing mark since Unicode 16.
const NOT_SPACING: char = '\u{1171e}';

/// The case folding of each ASCII character.
static FOLDED: LazyLock<Vec<Hir>> = LazyLock::new(|| ('\0'..='\x7f').map(fold_one).collect());

/// A character and all others that are equal to it if the case is ignored.
pub(super) fn folded(c: char) -> Hir {
    if c.is_ascii() { FOLDED.get(c as usize).cloned().unwrap_or_else(Hir::fail) } else { fold_one(c) }
}

fn fold_one(c: char) -> Hir {
    let mut class = ClassUnicode::new([ClassUnicodeRange::new(c, c)]);
    fold(&mut class);
    Hir::class(Class::Unicode(class))
}

/// These characters are equal to each other if the case is ignored, but only since Unicode 15.1.
const NOT_FOLDED: [char; 6] = ['\u{390}', '\u{3b0}', '\u{1fd3}', '\u{1fe3}', '\u{fb05}', '\u{fb06}'];

/// Adds all characters that are equal to one of the class if the case is ignored.
pub(super) fn fold(class: &mut ClassUnicode) {
    // The case folding of ASCII has never changed, and most patterns are ASCII.
    if class.is_ascii() {
        let _ = class.try_case_fold_simple();
        return;
    }
    let mut folded = class.clone();
    folded.intersect(&ASSIGNED);
    folded.difference(&ClassUnicode::new(NOT_FOLDED.map(|c| ClassUnicodeRange::new(c, c))));
    // Fails only without regex-syntax's case tables, which are compiled in.
    let _ = folded.try_case_fold_simple();
    folded.intersect(&ASSIGNED);
    class.union(&folded);
}

/// Adds a range without surrogates, which no text contains.
pub(super) fn push_range(class: &mut ClassUnicode, low: u32, high: u32) {
    let low = if (0xd800..0xe000).contains(&low) { 0xe000 } else { low };
    let high = if (0xd800..0xe000).contains(&high) { 0xd7ff } else { high };
    if let (Some(low), Some(high)) = (char::from_u32(low), char::from_u32(high))
        && low <= high
    {
        class.push(ClassUnicodeRange::new(low, high));
    }
}

/// Replaces a class by all other characters. `ClassUnicode::negate` takes the surrogates between a range that ends at
/// U+D7FF and one that begins at U+E000 for a gap, and adds these two characters.
pub(super) fn negate(class: &mut ClassUnicode) {
    let mut others = ClassUnicode::new([ClassUnicodeRange::new('\0', char::MAX)]);
    others.difference(class);
    *class = others;
}

/// A class with these ranges. Folds the case first, then negates.
pub(super) fn of_ranges(ranges: &[(u32, u32)], negated: bool, fold_case: bool) -> ClassUnicode {
    let mut class = ClassUnicode::empty();
    for &(low, high) in ranges {
        push_range(&mut class, low, high);
    }
    if fold_case {
        fold(&mut class);
    }
    if negated {
        negate(&mut class);
    }
    class
}

/// Go's classes by name, without and with case folding. Each is built when it is first used.
static CLASSES: LazyLock<HashMap<&str, [OnceLock<ClassUnicode>; 2]>> = LazyLock::new(|| {
    let names = ["Any", "Ascii", "Assigned"].into_iter().chain(CATEGORIES).chain(SCRIPTS.split(' '));
    names.map(|name| (name, <[OnceLock<ClassUnicode>; 2]>::default())).collect()
});

/// Finds a Unicode category or script by Go's name for it, with or without case folding.
pub(super) fn class(name: &str, fold_case: bool) -> Option<&'static ClassUnicode> {
    let canonical: String = name.chars().filter(|c| !matches!(c, '_' | '-' | ' ')).collect();
    let mut letters = canonical.chars();
    let first = letters.next()?.to_ascii_uppercase();
    let canonical: String = std::iter::once(first).chain(letters.map(|c| c.to_ascii_lowercase())).collect();
    let (name, [plain, folded]) = CLASSES.get_key_value(canonical.as_str())?;
    let plain = plain.get_or_init(|| named(name));
    // Go has no table to fold this class.
    if !fold_case || matches!(*name, "Lc" | "Casedletter") {
        return Some(plain);
    }
    Some(folded.get_or_init(|| {
        let mut class = plain.clone();
        fold(&mut class);
        class
    }))
}

fn named(name: &str) -> ClassUnicode {
    match name {
        "Any" => of_ranges(&[(0, MAX)], false, false),
        "Ascii" => of_ranges(&[(0, 0x7f)], false, false),
        "Assigned" => ASSIGNED.clone(),
        "Cn" | "Unassigned" => unassigned(),
        // No text contains surrogates.
        "Cs" | "Surrogate" => ClassUnicode::empty(),
        name => assigned(name),
    }
}

fn assigned(name: &str) -> ClassUnicode {
    let mut class = query(name);
    class.intersect(&ASSIGNED);
    let moved = ClassUnicode::new([ClassUnicodeRange::new(NOT_SPACING, NOT_SPACING)]);
    match name {
        "C" | "Other" => class.union(&unassigned()),
        "Mc" | "Spacingmark" => class.difference(&moved),
        "Mn" | "Nonspacingmark" => class.union(&moved),
        _ => {}
    }
    class
}

fn unassigned() -> ClassUnicode {
    let mut class = ASSIGNED.clone();
    negate(&mut class);
    class
}

/// A class of regex-syntax. Empty if it has none with this name.
fn query(name: &str) -> ClassUnicode {
    match regex_syntax::parse(&format!("\\p{{{name}}}")).map(regex_syntax::hir::Hir::into_kind) {
        Ok(HirKind::Class(Class::Unicode(class))) => class,
        // regex-syntax returns a class with one character as a literal.
        Ok(HirKind::Literal(literal)) => {
            let text = std::str::from_utf8(&literal.0).unwrap_or_default();
            ClassUnicode::new(text.chars().map(|c| ClassUnicodeRange::new(c, c)))
        }
        _ => ClassUnicode::empty(),
    }
}

/// Short names of classes, and Go's aliases without underscores.
const CATEGORIES: [&str; 80] = [
    "C",
    "Cc",
    "Cf",
    "Cn",
    "Co",
    "Cs",
    "L",
    "Lc",
    "Ll",
    "Lm",
    "Lo",
    "Lt",
    "Lu",
    "M",
    "Mc",
    "Me",
    "Mn",
    "N",
    "Nd",
    "Nl",
    "No",
    "P",
    "Pc",
    "Pd",
    "Pe",
    "Pf",
    "Pi",
    "Po",
    "Ps",
    "S",
    "Sc",
    "Sk",
    "Sm",
    "So",
    "Z",
    "Zl",
    "Zp",
    "Zs",
    "Casedletter",
    "Closepunctuation",
    "Combiningmark",
    "Connectorpunctuation",
    "Control",
    "Currencysymbol",
    "Dashpunctuation",
    "Decimalnumber",
    "Enclosingmark",
    "Finalpunctuation",
    "Format",
    "Initialpunctuation",
    "Letter",
    "Letternumber",
    "Lineseparator",
    "Lowercaseletter",
    "Mark",
    "Mathsymbol",
    "Modifierletter",
    "Modifiersymbol",
    "Nonspacingmark",
    "Number",
    "Openpunctuation",
    "Other",
    "Otherletter",
    "Othernumber",
    "Otherpunctuation",
    "Othersymbol",
    "Paragraphseparator",
    "Privateuse",
    "Punctuation",
    "Separator",
    "Spaceseparator",
    "Spacingmark",
    "Surrogate",
    "Symbol",
    "Titlecaseletter",
    "Unassigned",
    "Uppercaseletter",
    "Cntrl",
    "Digit",
    "Punct",
];

/// The scripts that Go finds. It no longer finds scripts with several words in their name.
const SCRIPTS: &str = "Adlam Ahom Arabic Armenian Avestan Balinese Bamum Batak Bengali Bhaiksuki Bopomofo Brahmi Braille Buginese \
    Buhid Carian Chakma Cham Cherokee Chorasmian Common Coptic Cuneiform Cypriot Cyrillic Deseret Devanagari Dogra Duployan \
    Elbasan Elymaic Ethiopic Georgian Glagolitic Gothic Grantha Greek Gujarati Gurmukhi Han Hangul Hanunoo Hatran Hebrew \
    Hiragana Inherited Javanese Kaithi Kannada Katakana Kawi Kharoshthi Khmer Khojki Khudawadi Lao Latin Lepcha Limbu Lisu \
    Lycian Lydian Mahajani Makasar Malayalam Mandaic Manichaean Marchen Medefaidrin Miao Modi Mongolian Mro Multani Myanmar \
    Nabataean Nandinagari Newa Nko Nushu Ogham Oriya Osage Osmanya Palmyrene Phoenician Rejang Runic Samaritan Saurashtra \
    Sharada Shavian Siddham Sinhala Sogdian Soyombo Sundanese Syriac Tagalog Tagbanwa Takri Tamil Tangsa Tangut Telugu Thaana \
    Thai Tibetan Tifinagh Tirhuta Toto Ugaritic Vai Vithkuqi Wancho Yezidi Yi";
