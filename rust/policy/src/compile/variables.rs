//! A policy's compiled variables. Only this file knows which of them a name stands for: the evaluator, the analysis of
//! reads, the prefilter and its cost bound all ask it.

use std::ops::Deref;

use celgate_cel::plan::{self, Input};
use celgate_k8s::escaping::unescape;

use super::Compiled;
use super::inputs::Input as Slot;
use crate::serial::Serial;

#[derive(Debug)]
pub(crate) struct Variable {
    pub(crate) name: Box<str>,
    /// Whether `variables.<name>` finds the variable. Upstream unescapes the name in the expression, so a variable
    /// whose own name looks escaped is never found.
    pub(crate) reachable: bool,
    pub(crate) program: Result<Compiled, Box<str>>,
    /// The key under which its value for a param is remembered. `None` if it is always evaluated.
    pub(crate) serial: Option<Serial>,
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
                    variables.push(Variable { name: name.into(), reachable, program, serial: None });
                }
            }
        }
        Variables(variables.into())
    }

    /// Gives a serial number to those that compute a value from the param alone. None may read itself or a later one.
    pub(super) fn mark_param_variables(&mut self) {
        let mut of_param: Vec<bool> = Vec::new();
        for variable in self.iter() {
            let is_fixed = |slot: u32, field: Option<&str>| match (slot as usize, field) {
                (Slot::PARAMS, _) => true,
                (Slot::VARIABLES, Some(name)) => {
                    self.resolve(name).is_some_and(|index| of_param.get(index) == Some(&true))
                }
                _ => false,
            };
            of_param.push(variable.program.as_ref().is_ok_and(|it| it.program().reads_only(is_fixed)));
        }
        for (variable, is_of_param) in self.0.iter_mut().zip(of_param) {
            let computes = variable.program.as_ref().is_ok_and(|it| it.program().computes());
            variable.serial = (is_of_param && computes).then(Serial::next);
        }
    }

    /// The index of the variable that `variables.<name>` reads.
    pub(crate) fn resolve(&self, name: &str) -> Option<usize> {
        let unescaped = unescape(name)?;
        self.iter().position(|variable| variable.reachable && *variable.name == *unescaped)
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
