//! The environments of expressions: which libraries they see (`k8s.io/apiserver/pkg/cel/environment/base.go`).

use celgate_cel::env::EnvBuilder;
use celgate_cel::function::{Definition, FunctionTable, Library};
use celgate_cel::parser::ParseOptions;
use celgate_cel::release::Release;
use celgate_cel::types::Type;

use crate::version::{Feature, features};
use crate::{cidr, ip, mutation, quantity, regex, semver};

pub use crate::version::Version;

/// Of the libraries whose functions have definitions.
const DEFINITIONS: [&[Definition]; 5] =
    [&cidr::DEFINITIONS, &ip::DEFINITIONS, &quantity::DEFINITIONS, &regex::DEFINITIONS, &semver::DEFINITIONS];

/// The libraries that a version has, in upstream's order.
pub fn libraries(version: Version) -> impl Iterator<Item = &'static Library> {
    features(version).filter_map(|feature| match feature {
        Feature::Library(library) => Some(library),
        _ => None,
    })
}

/// The release of cel-go that a server has.
pub fn release(server: Version) -> Release {
    let release = features(server).find_map(|feature| match feature {
        Feature::CelGo(release) => Some(release),
        _ => None,
    });
    release.unwrap_or_default()
}

/// The functions of a version's libraries and those of mutations, for the planner.
pub fn function_table(version: Version) -> FunctionTable {
    let mut table = FunctionTable::new(libraries(version).chain([&mutation::LIBRARY]));
    DEFINITIONS.into_iter().for_each(|definitions| table.define(definitions));
    table.in_release(release(version)).constructing(mutation::is_constructed).checking_fields(mutation::accepts)
}

/// The syntax and macros that a version's parser accepts.
pub fn parse_options(version: Version) -> ParseOptions {
    let none = ParseOptions { macros: &[], optional_syntax: false, ..ParseOptions::kubernetes() };
    features(version).fold(none, |options, feature| match feature {
        Feature::Macros(macros) => ParseOptions { macros, ..options },
        Feature::OptionalSyntax => ParseOptions { optional_syntax: true, ..options },
        _ => options,
    })
}

/// Whether a version's expressions can select a property by a name that is a reserved word
/// (`openapi::DeclaredTypes::new`).
pub fn keywords_as_fields(version: Version) -> bool {
    features(version).any(|feature| matches!(feature, Feature::KeywordsAsFields))
}

/// A builder of a version's checker environment, without variables and struct types.
pub fn env_builder(version: Version) -> EnvBuilder {
    let builder = EnvBuilder::new().cross_type_numeric_comparisons(false);
    features(version).fold(builder, |builder, feature| match feature {
        Feature::Library(library) => builder.functions((library.functions)()),
        Feature::OpaqueType(name) => builder.type_name(Type::opaque(name)),
        Feature::OptionalType => builder.optional_type_name(),
        Feature::CrossTypeNumericComparisons => builder.cross_type_numeric_comparisons(true),
        Feature::Validator(validator) => builder.validator(validator),
        Feature::Macros(macros) => builder.macros(macros),
        Feature::CelGo(release) => builder.in_release(release),
        Feature::OptionalSyntax | Feature::KeywordsAsFields | Feature::RulesFirst => builder,
    })
}

#[cfg(test)]
mod tests {
    use celgate_cel::macros;

    use super::*;

    fn names(version: Version) -> Vec<&'static str> {
        libraries(version).map(|library| library.name).collect()
    }

    #[test]
    fn stored_expressions_see_each_library_once() {
        for &version in Version::ALL {
            let names = names(version);
            let mut unique = names.clone();
            unique.sort_unstable();
            unique.dedup();
            assert_eq!((names.len(), unique.len()), (16, 16), "{names:?}");
        }
    }

    #[test]
    fn older_versions_see_less() {
        assert!(!names(Version::minor(36)).is_empty());
        let has = |version, function: &str| {
            libraries(Version::minor(version)).flat_map(|l| (l.functions)()).any(|f| f.name == function)
        };
        assert!(!has(36, "includes") && has(37, "includes"));
        assert!(has(36, "isSorted") && has(37, "isSorted"));
        assert!(!has(32, "semver") && has(33, "semver"));
        assert!(!has(29, "ip") && has(30, "ip"));
        assert!(!has(37, "isMask") && has(38, "isMask"));
    }

    #[test]
    fn stored_expressions_have_all_macros_and_syntax() {
        let (stored, all) = (parse_options(Version::STORED), ParseOptions::kubernetes());
        assert_eq!((stored.macros.len(), stored.optional_syntax), (all.macros.len(), all.optional_syntax));
        let old = parse_options(Version::minor(27));
        assert_eq!((old.macros.len(), old.optional_syntax), (macros::STANDARD.len(), false));
    }

    #[test]
    fn every_declared_overload_has_an_implementation() {
        let all = Version::ALL.iter().copied().flat_map(libraries);
        for library in all.filter(|library| library.name.starts_with("kubernetes.")) {
            for function in (library.functions)() {
                for overload in function.overloads {
                    let id = overload.id;
                    assert!(library.implementations.iter().any(|i| i.id == id), "{} {id}", library.name);
                }
            }
        }
    }
}
