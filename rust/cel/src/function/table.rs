//! Binds calls to implementations (cel-go's `decls.FunctionDecl.Bindings` and its dispatcher).

use std::collections::HashMap;
use std::sync::Arc;

use super::guard::Guard;
use super::{Definition, EvalFn, Implementation, Library, Properties};
use crate::context::EvalContext;
use crate::cost::Cost;
use crate::message::open::FieldCheck;
use crate::release::Release;
use crate::value::{Traits, Value};

/// The kind of cel-go's instruction that evaluates a call. The kinds treat errors in arguments differently.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Shape {
    /// For up to two arguments. All are evaluated, and the first error is the result.
    Fixed,
    /// Evaluation stops at the first argument that is an error. The call then costs nothing, unless that is the last
    /// argument.
    Variadic,
}

/// An overload and its implementation.
#[derive(Clone)]
pub(crate) struct Overload {
    pub(crate) id: &'static str,
    pub(crate) eval: EvalFn,
    pub(crate) shape: Shape,
    pub(crate) non_strict: bool,
    /// The checks of the arguments, or `None` if the implementation checks them itself.
    guards: Option<Box<[Guard]>>,
    arity: usize,
}

impl Overload {
    /// Whether the overload has this number of parameters.
    pub(crate) fn takes(&self, args: usize) -> bool {
        self.arity == args
    }

    pub(crate) fn accepts<'a>(&self, ctx: &EvalContext<'a>, args: &[Value<'a>]) -> bool {
        if args.len() != self.arity {
            return false;
        }
        let Some(guards) = &self.guards else {
            return !args.iter().any(Value::is_error_or_halt);
        };
        guards.iter().zip(args).all(|(guard, arg)| match arg {
            Value::Error(_) | Value::Halt => self.non_strict,
            _ => guard.passes(ctx, *arg),
        })
    }
}

/// How a call is evaluated.
#[derive(Clone)]
pub(crate) enum Binding {
    /// There is no implementation. A value that handles calls itself may do so, otherwise the call is an error.
    None,
    /// One implementation for all overloads. The first argument must have all of these traits.
    Singleton { eval: EvalFn, traits: u16 },
    /// The overload is known before evaluation.
    Overload(Arc<Overload>),
    /// The first of these overloads that accepts the arguments.
    Dispatch(Arc<[Arc<Overload>]>),
}

const LIST: u16 = Traits::ADDER | Traits::CONTAINER | Traits::INDEXER | Traits::ITERABLE | Traits::SIZER;

/// Functions with one implementation for all overloads, without type guards. Their first argument must have these
/// traits.
const SINGLETONS: [(&str, u16); 18] = [
    ("!_", 0),
    ("_+_", Traits::ADDER),
    ("_-_", Traits::SUBTRACTOR),
    ("_*_", Traits::MULTIPLIER),
    ("_/_", Traits::DIVIDER),
    ("_%_", Traits::MODDER),
    ("-_", Traits::NEGATOR),
    ("_<_", Traits::COMPARER),
    ("_<=_", Traits::COMPARER),
    ("_>_", Traits::COMPARER),
    ("_>=_", Traits::COMPARER),
    ("@in", 0),
    ("size", Traits::SIZER),
    ("type", 0),
    ("dyn", 0),
    ("matches", Traits::MATCHER),
    ("sort", LIST),
    ("@sortByAssociatedKeys", LIST),
];

/// Functions whose implementations check the types of their arguments (cel-go's `DisableTypeGuards`).
const UNGUARDED: [&str; 4] = ["contains", "endsWith", "startsWith", "flatten"];

/// Overloads with at most two arguments that cel-go binds with `FunctionBinding`.
const VARIADIC: [&str; 1] = ["string_format"];

/// Overloads that accept errors as arguments.
const NON_STRICT: [&str; 1] = ["not_strictly_false"];

/// The functions of an environment, for the planner.
pub struct FunctionTable {
    functions: HashMap<&'static str, Function>,
    /// By the ID of an overload, or by the name of a function with one implementation for all overloads.
    properties: HashMap<&'static str, Properties>,
    pub(crate) release: Release,
    /// Whether a program can construct the caller's structs with this type name.
    structs: fn(&str) -> bool,
    fields: FieldCheck,
}

#[derive(Default)]
struct Function {
    singleton: Option<(EvalFn, u16)>,
    overloads: Vec<Arc<Overload>>,
}

impl FunctionTable {
    /// Collects the functions of these libraries. If several libraries declare a function, its overloads are tried in
    /// the order of the libraries.
    pub fn new<'l>(libraries: impl IntoIterator<Item = &'l Library>) -> FunctionTable {
        let mut table = FunctionTable {
            functions: HashMap::new(),
            properties: HashMap::new(),
            release: Release::default(),
            structs: |_| false,
            fields: |_, _, _| true,
        };
        libraries.into_iter().for_each(|library| table.add(library));
        table
    }

    fn add(&mut self, library: &Library) {
        let bound: HashMap<&str, &Implementation> =
            library.implementations.iter().map(|implementation| (implementation.id, implementation)).collect();
        for decl in (library.functions)() {
            let function = self.functions.entry(decl.name).or_default();
            for declared in &decl.overloads {
                let Some(implementation) = bound.get(declared.id) else {
                    continue;
                };
                let cost = implementation.cost.map_or(Cost::One, Cost::Custom);
                self.properties.insert(declared.id, Properties { cost, ..Properties::UNKNOWN });
                let overload = Arc::new(overload(decl.name, declared, implementation));
                match function.overloads.iter_mut().find(|known| known.id == declared.id) {
                    Some(known) => *known = overload,
                    None => function.overloads.push(overload),
                }
            }
            if let Some((_, traits)) = SINGLETONS.iter().find(|(name, _)| *name == decl.name) {
                let eval = bound.get(decl.name).map(|implementation| implementation.eval);
                let eval = eval.or_else(|| function.overloads.first().map(|overload| overload.eval));
                function.singleton = eval.map(|eval| (eval, *traits)).or(function.singleton);
            }
        }
        self.define(crate::library::definitions(library));
    }

    /// Adds what is known of the functions of a library that is not in this crate. Its implementations must be those of
    /// these definitions.
    pub fn define(&mut self, definitions: &[Definition]) {
        for Definition { id, properties, overload_costs, .. } in definitions {
            self.properties.insert(id, *properties);
            self.properties.extend(overload_costs.iter().map(|&(id, cost)| (id, Properties { cost, ..*properties })));
        }
    }

    /// Lets programs that call these functions behave as a release of cel-go.
    #[must_use]
    pub fn in_release(mut self, release: Release) -> FunctionTable {
        if let Some(library) = crate::library::standard::only_in(release) {
            self.add(library);
            self.define(&crate::library::standard::DEFINITIONS_V26);
        }
        FunctionTable { release, ..self }
    }

    /// Lets programs construct structs of the caller, whose type names `structs` knows
    /// ([`OpenStruct`](crate::message::open::OpenStruct)).
    #[must_use]
    pub fn constructing(self, structs: fn(&str) -> bool) -> FunctionTable {
        FunctionTable { structs, ..self }
    }

    /// Halts programs that give a field of such a struct a value that `fields` rejects.
    #[must_use]
    pub fn checking_fields(self, fields: FieldCheck) -> FunctionTable {
        FunctionTable { fields, ..self }
    }

    /// The check for the fields of a struct, if programs can construct it.
    pub(crate) fn constructs(&self, type_name: &str) -> Option<FieldCheck> {
        (self.structs)(type_name).then_some(self.fields)
    }

    /// Binds a call to `function`. `overload` is the overload that the checker found, or empty if there are several.
    pub(crate) fn binding(&self, function: &str, overload: &str) -> Binding {
        let Some(known) = self.functions.get(function) else {
            return Binding::None;
        };
        if let Some((eval, traits)) = known.singleton {
            return Binding::Singleton { eval, traits };
        }
        if let Some(found) = known.overloads.iter().find(|candidate| candidate.id == overload) {
            return Binding::Overload(found.clone());
        }
        match known.overloads.as_slice() {
            [] => Binding::None,
            [only] => Binding::Overload(only.clone()),
            several => Binding::Dispatch(several.into()),
        }
    }

    /// What is known of such a call.
    pub(crate) fn properties(&self, function: &str, overload: &str) -> Properties {
        let of = |id: &str| self.properties.get(id).copied().unwrap_or(Properties::UNKNOWN);
        let mut cost = of(overload).cost;
        let properties = match self.binding(function, overload) {
            Binding::None => Properties::UNKNOWN,
            Binding::Singleton { .. } => of(function),
            Binding::Overload(only) if only.id == overload => of(overload),
            Binding::Overload(_) | Binding::Dispatch(_) => {
                let overloads = self.functions.get(function).into_iter().flat_map(|known| &known.overloads);
                let candidates = overloads.map(|candidate| of(candidate.id));
                if overload.is_empty() {
                    let mut costs = candidates.clone().map(|candidate| candidate.cost);
                    cost = costs.rfind(|cost| cost.by_function().is_some()).unwrap_or(Cost::One);
                }
                candidates.reduce(Properties::common).unwrap_or(Properties::UNKNOWN)
            }
        };
        Properties { cost, ..properties }
    }
}

fn overload(function: &str, declared: &crate::decls::OverloadDecl, implementation: &Implementation) -> Overload {
    let variadic = declared.args.len() > 2 || declared.args.is_empty() || VARIADIC.contains(&declared.id);
    let guarded = !UNGUARDED.contains(&function);
    Overload {
        id: declared.id,
        eval: implementation.eval,
        shape: if variadic { Shape::Variadic } else { Shape::Fixed },
        non_strict: NON_STRICT.contains(&declared.id),
        guards: guarded.then(|| declared.args.iter().map(Guard::new).collect()),
        arity: declared.args.len(),
    }
}

impl Binding {
    /// The kind of instruction that evaluates the call.
    pub(crate) fn shape(&self, args: usize) -> Shape {
        match self {
            Binding::Overload(overload) => overload.shape,
            Binding::Dispatch(_) => Shape::Variadic,
            Binding::None | Binding::Singleton { .. } if args > 2 => Shape::Variadic,
            Binding::None | Binding::Singleton { .. } => Shape::Fixed,
        }
    }

    /// Whether errors are passed as arguments.
    pub(crate) fn non_strict(&self) -> bool {
        match self {
            Binding::Overload(overload) => overload.non_strict,
            Binding::Dispatch(overloads) => overloads.iter().any(|overload| overload.non_strict),
            Binding::None | Binding::Singleton { .. } => false,
        }
    }

    /// Evaluates a call with these arguments.
    pub(crate) fn call<'a>(&self, ctx: &EvalContext<'a>, function: &str, id: u32, args: &[Value<'a>]) -> Value<'a> {
        match self {
            Binding::Overload(overload) if overload.accepts(ctx, args) => (overload.eval)(ctx, args),
            Binding::Dispatch(overloads) => match overloads.iter().find(|overload| overload.accepts(ctx, args)) {
                Some(overload) => (overload.eval)(ctx, args),
                None => mismatch(ctx, function, args),
            },
            Binding::Overload(_) => mismatch(ctx, function, args),
            Binding::Singleton { eval, traits } if args.first().is_some_and(|arg| arg.traits() & traits == *traits) => {
                eval(ctx, args)
            }
            Binding::None | Binding::Singleton { .. } => self.receive(ctx, function, id, args),
        }
    }

    /// The result if no implementation accepts the arguments. A value that handles calls itself has its own message.
    fn receive<'a>(&self, ctx: &EvalContext<'a>, function: &str, id: u32, args: &[Value<'a>]) -> Value<'a> {
        let receiver = args.first().is_some_and(|arg| arg.traits() & Traits::RECEIVER != 0);
        match self.shape(args.len()) {
            _ if receiver => ctx.error("no such overload"),
            Shape::Fixed => ctx.errorf(format_args!("no such overload: {function}")),
            Shape::Variadic => ctx.errorf(format_args!("no such overload: {function} {id}")),
        }
    }
}

/// cel-go's `decls.MaybeNoSuchOverload`: the error for arguments of wrong types.
pub(crate) fn mismatch<'a>(ctx: &EvalContext<'a>, function: &str, args: &[Value<'a>]) -> Value<'a> {
    if let Some(error) = args.iter().find(|arg| arg.is_error_or_halt()) {
        return *error;
    }
    let mut types = bumpalo::collections::String::new_in(ctx.arena);
    for (i, arg) in args.iter().enumerate() {
        types.push_str(if i == 0 { "" } else { ", " });
        types.push_str(arg.type_name());
    }
    ctx.errorf(format_args!("no such overload: {function}({types})"))
}
