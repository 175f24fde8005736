//! Environments for checking expressions (cel-go's `checker/env.go` and `cel/env.go`). An environment has functions,
//! variables, type names, struct types, and validators that run after the check.
//!
//! An [`Env`] is immutable. Extending it is cheap: all extensions share the functions, and add a layer of variables or
//! struct types.

mod functions;

use std::fmt;
use std::sync::Arc;

pub(crate) use functions::Function;

use crate::decls::{FunctionDecl, TypeProvider, VariableDecl};
use crate::hash::NameMap;
use crate::macros::Macro;
use crate::message;
use crate::release::Release;
use crate::types::{OPTIONAL_TYPE, Type};
use crate::validate::Validator;

/// Names of cel-go's standard library that errors can suggest, besides those of declared functions: types, and functions
/// that are deprecated.
const STANDARD_NAMES: [&str; 15] = [
    "__not_strictly_false__",
    "_in_",
    "bool",
    "bytes",
    "double",
    "google.protobuf.Duration",
    "in",
    "int",
    "list",
    "map",
    "null_type",
    "string",
    "google.protobuf.Timestamp",
    "type",
    "uint",
];

/// A type provider that can be shared between threads.
pub type SharedProvider = Arc<dyn TypeProvider + Send + Sync>;

/// An environment for checking expressions. It is cheap to clone and to extend.
#[derive(Clone)]
pub struct Env {
    base: Arc<Base>,
    variables: Option<Arc<Variables>>,
    structs: Option<Arc<Structs>>,
}

/// The part that all extensions of an environment share.
struct Base {
    container: String,
    functions: NameMap<&'static str, Function>,
    types: NameMap<String, Type>,
    cross_type_numeric_comparisons: bool,
    validators: Vec<Validator>,
    /// The macros of the parser, whose names errors can suggest.
    macros: &'static [Macro],
    release: Release,
}

/// A layer of variables. It hides variables of the same name below.
struct Variables {
    below: Option<Arc<Variables>>,
    names: NameMap<String, Type>,
}

/// A layer of struct types. It hides types of the same name below.
struct Structs {
    below: Option<Arc<Structs>>,
    source: StructSource,
}

enum StructSource {
    /// All types of a provider.
    Provider(SharedProvider),
    /// One more field for a type of a lower layer.
    Field { type_name: Arc<str>, field: Box<str>, ty: Type },
}

/// Builds an [`Env`].
#[derive(Default)]
pub struct EnvBuilder {
    container: String,
    functions: NameMap<&'static str, FunctionDecl>,
    types: NameMap<String, Type>,
    cross_type_numeric_comparisons: bool,
    validators: Vec<Validator>,
    macros: &'static [Macro],
    release: Release,
}

impl EnvBuilder {
    /// Has the types of the language and the well-known protobuf messages, but no functions (cel-go's `NewCustomEnv`).
    pub fn new() -> Self {
        let builder = EnvBuilder { cross_type_numeric_comparisons: true, ..EnvBuilder::default() };
        let list = Type::list(Type::Dyn);
        let map = Type::map(Type::Dyn, Type::Dyn);
        let scalars = [Type::Bool, Type::Bytes, Type::Double, Type::Int, Type::Null, Type::String, Type::Uint];
        let builder = scalars.into_iter().fold(builder, EnvBuilder::type_name);
        [Type::TypeType, list, map].into_iter().fold(builder, EnvBuilder::type_name)
    }

    /// Sets the container, in which unqualified names are looked up first (cel-go's `Container`).
    #[must_use]
    pub fn container(mut self, name: &str) -> Self {
        name.clone_into(&mut self.container);
        self
    }

    /// Adds functions. If a function exists already, its new overloads follow the existing ones. An overload whose ID
    /// exists already is not added. So the functions must be added in the order of cel-go's `EnvOption`s.
    #[must_use]
    pub fn functions(mut self, functions: impl IntoIterator<Item = FunctionDecl>) -> Self {
        for function in functions {
            let known =
                self.functions.entry(function.name).or_insert_with(|| FunctionDecl::new(function.name, Vec::new()));
            for overload in function.overloads {
                if known.overloads.iter().all(|o| o.id != overload.id) {
                    known.overloads.push(overload);
                }
            }
        }
        self
    }

    /// Lets expressions use the name of a type as an identifier (cel-go's `cel.Types`).
    #[must_use]
    pub fn type_name(mut self, ty: Type) -> Self {
        self.types.insert(ty.type_name().into_owned(), ty);
        self
    }

    /// Lets expressions use `optional_type` as an identifier.
    #[must_use]
    pub fn optional_type_name(mut self) -> Self {
        self.types.insert(OPTIONAL_TYPE.to_owned(), Type::optional(Type::Dyn));
        self
    }

    /// Sets whether expressions can compare numbers of different types, as in `1 < 1.5` (cel-go's
    /// `CrossTypeNumericComparisons`). The default is true.
    #[must_use]
    pub fn cross_type_numeric_comparisons(mut self, on: bool) -> Self {
        self.cross_type_numeric_comparisons = on;
        self
    }

    /// Adds a validator unless it was added before (cel-go's `ASTValidators`). Validators run in the order in which
    /// they were added.
    #[must_use]
    pub fn validator(mut self, validator: Validator) -> Self {
        if !self.validators.contains(&validator) {
            self.validators.push(validator);
        }
        self
    }

    /// Sets the macros of the parser, whose names errors can suggest.
    #[must_use]
    pub fn macros(mut self, macros: &'static [Macro]) -> Self {
        self.macros = macros;
        self
    }

    /// Sets the release of cel-go whose rules apply.
    #[must_use]
    pub fn in_release(mut self, release: Release) -> Self {
        self.release = release;
        self
    }

    /// Returns the environment.
    pub fn build(mut self) -> Env {
        if let Some(library) = crate::library::standard::only_in(self.release) {
            self = self.functions((library.functions)());
        }
        if self.release == Release::V26 {
            // Its names of types have other parameters.
            let (a, b) = (Type::param("A"), Type::param("B"));
            for ty in [Type::opaque(OPTIONAL_TYPE), Type::list(a.clone()), Type::map(a, b)] {
                self.types.entry(ty.type_name().into_owned()).and_modify(|known| *known = ty);
            }
        }
        let functions = self.functions.into_iter().map(|(name, decl)| (name, Function::new(decl)));
        Env {
            base: Arc::new(Base {
                container: self.container,
                functions: functions.collect(),
                types: self.types,
                cross_type_numeric_comparisons: self.cross_type_numeric_comparisons,
                validators: self.validators,
                macros: self.macros,
                release: self.release,
            }),
            variables: None,
            structs: None,
        }
    }
}

impl Env {
    /// Extends the environment with variables. They hide variables of the same name.
    #[must_use]
    pub fn with_variables(&self, variables: impl IntoIterator<Item = VariableDecl>) -> Env {
        let names = variables.into_iter().map(|variable| (variable.name, variable.ty)).collect();
        let variables = Some(Arc::new(Variables { below: self.variables.clone(), names }));
        Env { variables, ..self.clone() }
    }

    /// Extends the environment with struct types. They hide types of the same name.
    #[must_use]
    pub fn with_provider(&self, provider: SharedProvider) -> Env {
        self.with_structs(StructSource::Provider(provider))
    }

    /// Extends a struct type with a field. It hides a field of the same name.
    #[must_use]
    pub fn with_struct_field(&self, type_name: &str, field: &str, ty: Type) -> Env {
        self.with_structs(StructSource::Field { type_name: Arc::from(type_name), field: Box::from(field), ty })
    }

    fn with_structs(&self, source: StructSource) -> Env {
        let structs = Some(Arc::new(Structs { below: self.structs.clone(), source }));
        Env { structs, ..self.clone() }
    }

    /// The container's name, as in the message "(in container '')".
    pub fn container(&self) -> &str {
        &self.base.container
    }

    pub(crate) fn validators(&self) -> &[Validator] {
        &self.base.validators
    }

    /// The release of cel-go whose rules apply.
    pub fn release(&self) -> Release {
        self.base.release
    }

    /// All names that errors can suggest.
    pub(crate) fn names(&self) -> Vec<&str> {
        let macros = self.base.macros.iter().map(|known| -> &str { known.function() });
        let layers = std::iter::successors(self.variables.as_deref(), |variables| variables.below.as_deref());
        let variables = layers.flat_map(|variables| variables.names.keys().map(String::as_str));
        let container = Some(self.container()).filter(|container| !container.is_empty());
        self.base
            .functions
            .keys()
            .copied()
            .chain(STANDARD_NAMES)
            .chain(macros)
            .chain(variables)
            .chain(container)
            .collect()
    }

    pub(crate) fn filters_cross_type_comparisons(&self) -> bool {
        !self.base.cross_type_numeric_comparisons
    }

    /// Calls `find` for each name that `name` can stand for in the container, innermost first, and returns the first
    /// result (cel-go's `ResolveCandidateNames`). A name with a leading dot is looked up only as it is.
    pub(crate) fn resolve<T>(&self, name: &str, mut find: impl FnMut(&str) -> Option<T>) -> Option<T> {
        if let Some(absolute) = name.strip_prefix('.') {
            return find(absolute);
        }
        let mut scope = self.container();
        while !scope.is_empty() {
            if let Some(found) = find(&format!("{scope}.{name}")) {
                return Some(found);
            }
            scope = scope.rfind('.').map_or("", |dot| &scope[..dot]);
        }
        find(name)
    }

    pub(crate) fn function(&self, name: &str) -> Option<&Function> {
        self.resolve(name, |candidate| self.base.functions.get(candidate))
    }

    /// The type of the variable with exactly this name.
    pub(crate) fn variable(&self, name: &str) -> Option<&Type> {
        let mut layer = self.variables.as_deref();
        while let Some(variables) = layer {
            if let Some(ty) = variables.names.get(name) {
                return Some(ty);
            }
            layer = variables.below.as_deref();
        }
        None
    }

    /// The type with exactly this name.
    pub(crate) fn type_named(&self, name: &str) -> Option<Type> {
        self.base.types.get(name).cloned().or_else(|| self.struct_type(name))
    }

    /// The value of the protobuf enum constant with exactly this name.
    pub(crate) fn enum_constant(&self, name: &str) -> Option<i64> {
        message::enum_constant(name)
    }

    /// Whether the type has fields that can be selected.
    pub(crate) fn has_struct(&self, type_name: &str) -> bool {
        self.struct_type(type_name).is_some()
    }

    fn struct_type(&self, type_name: &str) -> Option<Type> {
        let declared = self.providers().find_map(|provider| provider.struct_type(type_name));
        declared.or_else(|| message::find(type_name).map(|_| Type::object(type_name)))
    }

    /// The type of a struct's field, from the topmost provider that has the struct. If the name denotes a map, every
    /// field exists.
    pub(crate) fn field_type(&self, type_name: &str, field: &str) -> Option<Type> {
        let mut layer = self.structs.as_deref();
        while let Some(structs) = layer {
            match &structs.source {
                StructSource::Provider(provider) if provider.has_struct(type_name) => {
                    return provider.field_type(type_name, field);
                }
                StructSource::Provider(provider) => match provider.struct_type(type_name) {
                    Some(Type::Map(_, value)) => return Some((*value).clone()),
                    Some(_) => return None,
                    None => layer = structs.below.as_deref(),
                },
                StructSource::Field { type_name: of, field: name, ty } if **of == *type_name && **name == *field => {
                    return Some(ty.clone());
                }
                StructSource::Field { .. } => layer = structs.below.as_deref(),
            }
        }
        message::find(type_name)?.field_type(field)
    }

    fn providers(&self) -> impl Iterator<Item = &SharedProvider> {
        let layers = std::iter::successors(self.structs.as_deref(), |structs| structs.below.as_deref());
        layers.filter_map(|structs| match &structs.source {
            StructSource::Provider(provider) => Some(provider),
            StructSource::Field { .. } => None,
        })
    }
}

impl fmt::Debug for Env {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Env").field("functions", &self.base.functions.len()).finish_non_exhaustive()
    }
}

const _: () = {
    const fn shared<T: Send + Sync>() {}
    shared::<Env>();
};

#[cfg(test)]
mod tests;
