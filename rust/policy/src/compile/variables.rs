//! A policy's compiled variables. Only this file knows which of them a name stands for: the evaluator, the analysis of
//! reads, the prefilter and its cost bound all ask it.

use std::ops::Deref;

use celgate_cel::plan::{self, Input};
use celgate_k8s::escaping::unescape;

use super::Compiled;

#[derive(Debug)]
pub(crate) struct Variable {
    pub(crate) name: Box<str>,
    /// Whether `variables.<name>` finds the variable. Upstream unescapes the name in the expression, so a variable
    /// whose own name looks escaped is never found.
    pub(crate) reachable: bool,
    pub(crate) program: Result<Compiled, Box<str>>,
    /// The index of the variable that would be at this place if all were sorted by name.
    sorted: usize,
}

/// In the order of their first declaration, each name once.
#[derive(Debug, Default)]
pub(crate) struct Variables(Box<[Variable]>);

impl Variables {
    /// Upstream keeps variables by name, so the last one of a name wins, also for the variables before it.
    pub(super) fn new<'n>(declared: impl Iterator<Item = (&'n str, Result<Compiled, Box<str>>)>) -> Variables {
        let mut variables: Vec<Variable> = Vec::new();
        for (name, program) in declared {
            match variables.iter_mut().find(|known| *known.name == *name) {
                Some(known) => known.program = program,
                None => {
                    let reachable = unescape(name).is_some_and(|unescaped| unescaped == name);
                    variables.push(Variable { name: name.into(), reachable, program, sorted: 0 });
                }
            }
        }
        let mut order: Vec<usize> = (0..variables.len()).collect();
        order.sort_unstable_by_key(|index| variables.get(*index).map(|variable| &variable.name));
        variables.iter_mut().zip(order).for_each(|(variable, index)| variable.sorted = index);
        Variables(variables.into())
    }

    /// The index of the variable that `variables.<name>` reads.
    pub(crate) fn resolve(&self, name: &str) -> Option<usize> {
        let unescaped = unescape(name)?;
        let name_at = |place: &Variable| self.get(place.sorted).map_or("", |variable| &variable.name);
        let place = self.binary_search_by(|place| name_at(place).cmp(&unescaped)).ok()?;
        self.get(place).map(|place| place.sorted).filter(|index| self.get(*index).is_some_and(|it| it.reachable))
    }

    /// What `variables.<name>` stands for in an analysis. It is unknown if reading it is an error.
    pub(crate) fn input(&self, name: &str) -> Input<'_> {
        let compiled = self.resolve(name).and_then(|index| self.get(index)?.program.as_ref().ok());
        compiled.map_or(Input::Unknown, |compiled| Input::Program(compiled.program()))
    }

    /// The names and programs of those that compile.
    pub(crate) fn programs(&self) -> impl Iterator<Item = (&str, &plan::Program)> {
        self.iter().filter_map(|variable| Some((&*variable.name, variable.program.as_ref().ok()?.program())))
    }
}

impl Deref for Variables {
    type Target = [Variable];

    fn deref(&self) -> &[Variable] {
        &self.0
    }
}
