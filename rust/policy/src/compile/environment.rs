//! The environments that declare what expressions can name (upstream's `plugin/cel/compile.go`).

use std::sync::{Arc, OnceLock};

use celgate_cel::decls::VariableDecl;
use celgate_cel::env::Env;
use celgate_cel::function::FunctionTable;
use celgate_cel::types::Type;
use celgate_k8s::authz::AUTHORIZER;
use celgate_k8s::environment::{Version, env_builder, function_table, release};
use celgate_k8s::escaping::escaped_keyword;
use celgate_k8s::mutation::{self, MutationTypes};
use celgate_k8s::openapi::DeclaredTypes;
use celgate_k8s::types::{AdmissionTypes, OptionalVariables, VARIABLES, variables, variables_variable};

/// What the stored expressions of a server's version can name. Each version has one, which all policies share.
pub(crate) struct Environments {
    base: Env,
    functions: FunctionTable,
    /// By whether there are `variables`, `params` and the authorizer.
    with_variables: [[[OnceLock<Env>; 2]; 2]; 2],
    /// Those of mutations, by whether there are `params`.
    with_patches: [OnceLock<Env>; 2],
    version: Version,
}

impl Environments {
    /// The environments of a supported version. Others have those of [`Version::STORED`].
    pub(crate) fn of(version: Version) -> &'static Environments {
        static ALL: [OnceLock<Environments>; Version::ALL.len()] = [const { OnceLock::new() }; Version::ALL.len()];
        let Some(index) = Version::ALL.iter().position(|supported| *supported == version) else {
            return Environments::of(Version::STORED);
        };
        ALL[index].get_or_init(|| Environments {
            base: on_server(version, version),
            functions: function_table(version),
            with_variables: Default::default(),
            with_patches: Default::default(),
            version,
        })
    }

    /// The environment for a policy: the variables of admission, and `variables` without any fields.
    pub(crate) fn policy(&self, optional: OptionalVariables) -> Env {
        self.cached(optional, true)
    }

    /// The environment for expressions outside a policy: without `variables`.
    pub(crate) fn without_variables(&self, optional: OptionalVariables) -> Env {
        self.cached(optional, false)
    }

    /// The environment for the mutations of a policy, with the authorizer.
    pub(crate) fn mutations(&self, params: bool) -> Env {
        let make = || {
            let builder = env_builder(self.version).functions((mutation::LIBRARY.functions)());
            let env = builder.build().with_provider(Arc::new(AdmissionTypes)).with_provider(Arc::new(MutationTypes));
            let optional = OptionalVariables { params, authorizer: true };
            env.with_variables(variables(optional).into_iter().chain([variables_variable()]))
        };
        self.with_patches[usize::from(params)].get_or_init(make).clone()
    }

    fn cached(&self, optional: OptionalVariables, with_variables: bool) -> Env {
        let OptionalVariables { params, authorizer } = optional;
        let make = || {
            let own = with_variables.then(variables_variable);
            self.base.with_variables(variables(optional).into_iter().chain(own))
        };
        let cached = &self.with_variables[usize::from(with_variables)][usize::from(params)][usize::from(authorizer)];
        cached.get_or_init(make).clone()
    }

    /// The environment for type checking: `object`, `oldObject` and `params` have the given types.
    /// `authorizer.requestResource` is not declared, as in upstream's type checker.
    pub(crate) fn type_checking(&self, types: DeclaredTypes, object: Type, params: Option<Type>) -> Env {
        let typed = [("object", Some(object.clone())), ("oldObject", Some(object)), ("params", params)];
        let typed = typed.into_iter().filter_map(|(name, ty)| Some(VariableDecl::new(name, ty?)));
        let authorizer = VariableDecl::new("authorizer", Type::object(AUTHORIZER));
        let env = self.policy(OptionalVariables::default()).with_provider(Arc::new(types));
        env.with_variables(typed.chain([authorizer]))
    }

    /// The implementations of all functions.
    pub(crate) fn functions(&self) -> &FunctionTable {
        &self.functions
    }
}

/// The functions and types that a version has on a server.
fn on_server(version: Version, server: Version) -> Env {
    env_builder(version).in_release(release(server)).build().with_provider(Arc::new(AdmissionTypes))
}

/// Adds one of the policy's variables as a field of `variables`. If the name looks like an escaped keyword, the keyword
/// finds the variable, too.
pub(crate) fn with_variable(env: &Env, name: &str, ty: &Type) -> Env {
    let env = match escaped_keyword(name) {
        Some(keyword) => env.with_struct_field(VARIABLES, keyword, ty.clone()),
        None => env.clone(),
    };
    env.with_struct_field(VARIABLES, name, ty.clone())
}

/// An environment with only these types and variables, and the functions that a version has on a server.
pub(crate) fn bare(
    version: Version,
    server: Version,
    types: DeclaredTypes,
    variables: impl IntoIterator<Item = VariableDecl>,
) -> Env {
    let base = if version == server { Environments::of(server).base.clone() } else { on_server(version, server) };
    base.with_provider(Arc::new(types)).with_variables(variables)
}
