//! What the expressions of a policy or webhook can read of admission's variables ([`celgate_cel::reads`]).

use celgate_cel::context::EvalContext;
use celgate_cel::plan::{self, Input, Inputs};
use celgate_cel::reads::{self, Known, Part, Selection};
use celgate_cel::value::Value;

use super::inputs::{Activation, Input as Slot};
use super::projection::Packed;
use super::reads::Reads;
use super::{Expression, Program, Variables};

/// The variables whose parts are followed, by the numbers of their roots.
const ROOTS: [&str; 4] = ["object", "oldObject", "request", "namespaceObject"];

/// Metadata that upstream's `CreateNamespaceObject` hides from validations. Of the other fields of the namespace it
/// shows only `spec` and `status`.
const HIDDEN_METADATA: [&str; 3] = ["managedFields", "ownerReferences", "selfLink"];

struct AdmissionInputs<'p> {
    /// The names of the programs' slots.
    names: &'p [&'p str],
    variables: &'p Variables,
}

impl<'p> Inputs<'p> for AdmissionInputs<'p> {
    fn variable(&self, slot: u32) -> Input<'p> {
        match self.names.get(slot as usize) {
            Some(&"variables") => Input::Fields,
            name => {
                (0..).zip(&ROOTS).find(|(_, root)| Some(*root) == name).map_or(Input::Unknown, |it| Input::Root(it.0))
            }
        }
    }

    fn field(&self, _: u32, name: &str) -> Input<'p> {
        self.variables.input(name)
    }
}

/// The inputs that are read, and the parts of `object`, `oldObject` and `request` that are read. `names` are those of the
/// programs' slots. `None` if anything may be read.
pub(crate) fn analyze<'p>(
    names: &'p [&'p str],
    variables: &'p Variables,
    expressions: impl IntoIterator<Item = &'p plan::Program>,
) -> Option<(Reads, Packed)> {
    let programs = variables.programs().map(|(_, program)| program);
    let read = reads::Reads::of(programs, expressions, &AdmissionInputs { names, variables }, ROOTS.len() as u32)?;
    let [object, old_object, request, namespace] = [0, 1, 2, 3].map(|root| read.root(root));
    let mut inputs = Reads::default();
    for (_, name) in (0..).zip(names).filter(|(slot, _)| read.slot(*slot)) {
        inputs |= Reads::of_variable(name);
    }
    if can_read_any(request, |name, _| matches!(name, "kind" | "resource")) {
        inputs |= Reads::REQUEST_MATCH;
    }
    let is_hidden = |name: &str, part: Part<'_>| match name {
        "spec" | "status" => false,
        "metadata" => can_read_any(part, |name, _| HIDDEN_METADATA.contains(&name)),
        _ => true,
    };
    if can_read_any(namespace, is_hidden) {
        inputs |= Reads::NAMESPACE_WHOLE;
    }
    Some((inputs, Packed::new([object, old_object, request])))
}

/// What match conditions can read of `object`, `oldObject` and `request` if they have this param. `None` if their outcome can
/// depend on anything else.
pub(crate) fn selections<'p>(program: &'p Program, param: Value<'p>, ctx: &EvalContext<'p>) -> Option<[Selection; 3]> {
    let mut values: Activation<'p> = [None; Slot::COUNT];
    values[Slot::PARAMS] = Some(param);
    let inputs = AdmissionInputs { names: &Slot::NAMES, variables: &program.variables };
    let conditions = program.conditions.iter().filter_map(Expression::planned);
    let read = reads::Reads::given(Known { values: &values, ctx }, conditions, &inputs, ROOTS.len() as u32)?;
    // namespaceObject is null for match conditions.
    let others = [Slot::AUTHORIZER, Slot::REQUEST_RESOURCE, Slot::VARIABLES];
    others.iter().all(|slot| !read.slot(*slot as u32)).then(|| [0, 1, 2].map(|root| Selection::of(read.root(root))))
}

/// Whether the fields of a value that `is_meant` accepts can make a difference.
fn can_read_any(part: Part<'_>, is_meant: impl Fn(&str, Part<'_>) -> bool) -> bool {
    let is_enumerated = part.is_whole() || part.reads_emptiness() || part.elements().is_some();
    is_enumerated || part.fields().any(|(name, field)| is_meant(name, field))
}

#[cfg(test)]
mod tests;
