//! What differs between Kubernetes' minor versions. Policies are compiled for one version, so this table is read then and
//! not when a request is decided.
//!
//! Each feature has the Kubernetes version that introduced it and, if it was removed, the version that removed it.
//! Stored expressions see all features of the server's own version. The apiserver checks new expressions against an
//! older version, so that they still work after a rollback by one release. A library with several versions has one entry
//! for each of them.

use celgate_cel::function::Library;
use celgate_cel::library::{comprehensions, lists as cel_lists, optional, sets, standard, strings};
use celgate_cel::macros::{self, Macro};
use celgate_cel::release::Release;
use celgate_cel::validate::Validator;

use crate::{authz, cidr, format, ip, lists, quantity, regex, semver, urls};

/// A Kubernetes version.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Version {
    /// Major version.
    pub major: u32,
    /// Minor version.
    pub minor: u32,
}

impl Version {
    /// The versions of servers that celgate knows, oldest first.
    pub const ALL: &[Version] =
        &[Version::minor(34), Version::minor(35), Version::minor(36), Version::minor(37), Version::minor(38)];

    /// Two of [`Version::ALL`].
    #[deprecated(note = "use `Version::ALL`")]
    pub const SUPPORTED: [Version; 2] = [Version::minor(37), Version::minor(38)];

    /// The version of servers that do not say theirs. Its stored expressions are the usual ones.
    pub const STORED: Version = Version::minor(37);

    /// The version of a server that is Kubernetes 1.`minor`, or [`Version::STORED`] without a number.
    pub fn of_server(minor: Option<u32>) -> Result<Version, String> {
        let Some(minor) = minor else { return Ok(Version::STORED) };
        let unknown = || {
            let [oldest, newest] =
                [Version::ALL.first(), Version::ALL.last()].map(|end| end.map_or(0, |end| end.minor));
            format!("Kubernetes 1.{minor} is not supported: use 1.{oldest} to 1.{newest}")
        };
        Version::ALL.iter().copied().find(|supported| supported.minor == minor).ok_or_else(unknown)
    }

    /// Version 1.`minor`.
    pub const fn minor(minor: u32) -> Version {
        Version { major: 1, minor }
    }

    /// Whether policies and bindings look at their resource rules before their selectors.
    pub fn matches_rules_first(self) -> bool {
        features(self).any(|feature| matches!(feature, Feature::RulesFirst))
    }
}

/// Something that a version can have.
#[derive(Clone, Copy)]
pub(crate) enum Feature {
    Library(&'static Library),
    /// A type whose name is an identifier, as in `type(x) == net.IP`.
    OpaqueType(&'static str),
    /// The identifier `optional_type`.
    OptionalType,
    CrossTypeNumericComparisons,
    Validator(Validator),
    /// All macros that the parser expands. This list replaces that of an older version.
    Macros(&'static [Macro]),
    /// `a.?b`, `a[?b]`, `[?a]` and `{?k: v}`.
    OptionalSyntax,
    /// `a.namespace` selects the property `namespace`, although it is declared as `__namespace__`.
    KeywordsAsFields,
    /// The release of cel-go that checks and evaluates expressions.
    CelGo(Release),
    /// See [`Version::matches_rules_first`].
    RulesFirst,
}

/// A feature, and the range of versions that have it.
struct Entry {
    introduced: Version,
    removed: Option<Version>,
    feature: Feature,
}

const fn since(minor: u32, feature: Feature) -> Entry {
    Entry { introduced: Version::minor(minor), removed: None, feature }
}

const fn until(introduced: u32, removed: u32, feature: Feature) -> Entry {
    Entry { removed: Some(Version::minor(removed)), ..since(introduced, feature) }
}

/// The features in upstream's order. The order decides which overload of a function comes first.
static FEATURES: &[Entry] = &[
    until(0, 37, Feature::CelGo(Release::V26)),
    until(37, 38, Feature::CelGo(Release::V29)),
    since(38, Feature::CelGo(Release::V33)),
    since(38, Feature::RulesFirst),
    since(0, Feature::Library(&standard::LIBRARY)),
    since(0, Feature::Macros(macros::STANDARD)),
    since(0, Feature::Validator(Validator::HomogeneousLiterals)),
    since(0, Feature::Library(&urls::LIBRARY)),
    since(0, Feature::Library(&regex::LIBRARY)),
    until(0, 37, Feature::Library(&lists::LIBRARY_0)),
    since(27, Feature::Library(&authz::LIBRARY)),
    since(28, Feature::CrossTypeNumericComparisons),
    since(28, Feature::OptionalType),
    since(28, Feature::OptionalSyntax),
    since(28, Feature::Macros(macros::WITH_OPTIONAL)),
    since(28, Feature::Library(&optional::LIBRARY)),
    until(28, 38, Feature::Library(&quantity::LIBRARY_0)),
    since(38, Feature::Library(&quantity::LIBRARY)),
    since(29, Feature::Validator(Validator::DurationLiterals)),
    since(29, Feature::Validator(Validator::TimestampLiterals)),
    since(29, Feature::Validator(Validator::RegexLiterals)),
    until(0, 29, Feature::Library(&strings::LIBRARY_0)),
    since(29, Feature::Library(&strings::LIBRARY)),
    since(29, Feature::Validator(Validator::StringFormat)),
    since(29, Feature::Library(&sets::LIBRARY)),
    since(30, Feature::OpaqueType(ip::TYPE_NAME)),
    since(30, Feature::Library(&ip::LIBRARY)),
    since(30, Feature::OpaqueType(cidr::TYPE_NAME)),
    until(30, 38, Feature::Library(&cidr::LIBRARY_0)),
    since(31, Feature::Library(&format::LIBRARY)),
    since(31, Feature::Library(&authz::SELECTORS_LIBRARY)),
    since(31, Feature::KeywordsAsFields),
    since(32, Feature::Macros(macros::WITH_TWO_VARIABLES)),
    since(32, Feature::Library(&comprehensions::LIBRARY)),
    since(33, Feature::Library(&semver::LIBRARY)),
    since(34, Feature::Macros(macros::KUBERNETES)),
    until(34, 38, Feature::Library(&cel_lists::LIBRARY)),
    since(38, Feature::Library(&cel_lists::LIBRARY_33)),
    since(37, Feature::Library(&lists::LIBRARY)),
    since(38, Feature::Library(&cidr::LIBRARY)),
];

pub(crate) fn features(version: Version) -> impl Iterator<Item = Feature> {
    let has =
        move |entry: &&Entry| version >= entry.introduced && entry.removed.is_none_or(|removed| version < removed);
    FEATURES.iter().filter(has).map(|entry| entry.feature)
}
