//! Computes the formulas of a prefilter from the sizes of the values in a record.

use std::ops::Range;

use super::amount::{Amount, Amounts, Path, PathId, Term, TermId};
use super::{CostBound, CostFormula};
use crate::record::{Place, Record, RecordRef, Tag};

/// Maximum terms and paths of a formula that is kept, as computing it recurses.
const MAX_PARTS: usize = 512;

/// Maximum cells to measure for one record.
const MAX_CELLS: usize = 1 << 16;

/// Collects the formulas of a prefilter. Equal terms and paths are stored once.
#[derive(Default)]
pub(in crate::prefilter) struct FormulaPool {
    amounts: Amounts,
    formulas: Vec<(Amount, u64)>,
}

impl FormulaPool {
    /// Returns the number of the formula. `None` if it is too long.
    pub(in crate::prefilter) fn add(&mut self, formula: CostFormula, limit: u64) -> Option<u32> {
        if formula.terms.len() + formula.paths.len() > MAX_PARTS {
            return None;
        }
        let (mut paths, mut terms) = (Vec::new(), Vec::new());
        for path in formula.paths {
            paths.push(self.amounts.paths.add(path.renumbered(&paths)));
        }
        for term in formula.terms {
            terms.push(self.amounts.terms.add(term.renumbered(&terms, &paths)));
        }
        self.formulas.push((formula.cost.renumbered(&terms), limit));
        Some(self.formulas.len() as u32 - 1)
    }

    pub(in crate::prefilter) fn finish(self) -> Formulas {
        let Amounts { terms, paths } = self.amounts;
        Formulas { terms: terms.items.into(), paths: paths.items.into(), formulas: self.formulas.into() }
    }
}

/// The formulas of a prefilter.
#[derive(Debug)]
pub(in crate::prefilter) struct Formulas {
    terms: Box<[Term]>,
    paths: Box<[Path]>,
    /// Each cost with its limit.
    formulas: Box<[(Amount, u64)]>,
}

/// What is known of the current records. An entry is valid if it has the current generation.
#[derive(Debug, Default)]
pub(in crate::prefilter) struct Measurements {
    generation: u64,
    depends_on_param: bool,
    terms: Vec<(u64, u64)>,
    paths: Vec<(u64, Measured)>,
    cells: Vec<u32>,
}

/// The values at a path.
#[derive(Debug, Clone, Default)]
struct Measured {
    /// In [`Measurements::cells`].
    cells: Range<usize>,
    in_param: bool,
    largest: u32,
}

impl Measurements {
    pub(in crate::prefilter) fn forget(&mut self) {
        self.generation += 1;
        self.depends_on_param = false;
        self.cells.clear();
    }

    pub(in crate::prefilter) fn forget_param(&mut self) {
        if self.depends_on_param {
            self.forget();
        }
    }
}

impl Formulas {
    /// The maximum cost by a formula, and its limit. `None` if the values cannot be measured.
    pub(in crate::prefilter) fn measure(
        &self,
        formula: u32,
        record: &Record<'_>,
        param: Option<&Record<'_>>,
        known: &mut Measurements,
    ) -> Option<(u64, u64)> {
        let (cost, limit) = *self.formulas.get(formula as usize)?;
        known.terms.resize(known.terms.len().max(self.terms.len()), (0, 0));
        known.paths.resize_with(known.paths.len().max(self.paths.len()), Default::default);
        Some((Measuring { formulas: self, record, param, known }.amount(cost)?, limit))
    }
}

struct Measuring<'m> {
    formulas: &'m Formulas,
    record: &'m Record<'m>,
    param: Option<&'m Record<'m>>,
    known: &'m mut Measurements,
}

impl Measuring<'_> {
    #[inline(always)]
    fn amount(&mut self, amount: Amount) -> Option<u64> {
        amount.compute(|id| match *self.known.terms.get(id as usize)? {
            (generation, result) if generation == self.known.generation => Some(result),
            _ => self.compute(id),
        })
    }

    fn compute(&mut self, id: TermId) -> Option<u64> {
        let result = match *self.formulas.terms.get(id as usize)? {
            term @ (Term::Len(path) | Term::Size(path)) => match self.formulas.paths.get(path as usize)? {
                any @ Path::Any => self.bound_of_any().most(term, Some(any)),
                _ => self.path(path)?.largest.into(),
            },
            Term::Binary(operator, a, b) => operator.apply(self.amount(a)?, self.amount(b)?),
        };
        *self.known.terms.get_mut(id as usize)? = (self.known.generation, result);
        Some(result)
    }

    fn bound_of_any(&mut self) -> CostBound {
        self.known.depends_on_param = true;
        CostBound {
            max_len: self.record.longest().max(self.param.map_or(0, Record::longest)),
            max_size: self.record.largest().max(self.param.map_or(0, Record::largest)),
        }
    }

    fn path(&mut self, id: PathId) -> Option<Measured> {
        match self.known.paths.get(id as usize)? {
            (generation, measured) if *generation == self.known.generation => Some(measured.clone()),
            _ => {
                let measured = self.follow(self.formulas.paths.get(id as usize)?)?;
                *self.known.paths.get_mut(id as usize)? = (self.known.generation, measured.clone());
                Some(measured)
            }
        }
    }

    /// Finds the values at a path.
    fn follow(&mut self, path: &Path) -> Option<Measured> {
        let Measured { cells: parents, in_param, .. } = match path {
            Path::Field(parent, _) | Path::Element(parent) => self.path(*parent)?,
            _ => Measured { in_param: *path == Path::ParamRoot, ..Measured::default() },
        };
        self.known.depends_on_param |= in_param;
        // Policies for several kinds name many paths that an object does not have.
        if parents.is_empty() && matches!(path, Path::Field(..) | Path::Element(_)) {
            return Some(Measured { in_param, ..Measured::default() });
        }
        let (record, cells) = (if in_param { self.param? } else { self.record }, &mut self.known.cells);
        let first = cells.len();
        match path {
            Path::Any => return None,
            Path::Root(root) => cells.extend(Some(*root).filter(|root| *root < record.roots())),
            Path::ParamRoot => cells.push(0),
            Path::Field(_, name) => {
                let mut hint = 0;
                for parent in parents {
                    let mut place = Place::of(RecordRef::new(record, *cells.get(parent)?));
                    if place.is_map() && place.enter(name, &mut hint) {
                        cells.push(place.index());
                    }
                }
            }
            Path::Element(_) => {
                for parent in parents {
                    let parent = record.cell(*cells.get(parent)?)?;
                    let children = match parent.tag {
                        Tag::LIST => parent.len,
                        // The keys of a shape are not in the record.
                        Tag::MAP | Tag::STRUCT if parent.shape().is_some() => return None,
                        Tag::MAP | Tag::STRUCT => parent.len.saturating_mul(2),
                        _ => continue,
                    };
                    if cells.len() + children as usize > MAX_CELLS {
                        return None;
                    }
                    cells.extend((0..children).map(|child| (parent.payload as u32).wrapping_add(child)));
                }
            }
        }
        if cells.len() > MAX_CELLS {
            cells.truncate(first);
            return None;
        }
        let lens = cells.get(first..)?.iter().filter_map(|index| record.cell(*index)).map(|cell| cell.len);
        Some(Measured { cells: first..cells.len(), in_param, largest: lens.max().unwrap_or(0) })
    }
}
