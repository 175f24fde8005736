//! Computes the formulas of a prefilter from the sizes of the values in a record.

use std::ops::Range;

use super::amount::{Amount, Interned, Operator, Path, PathId, Term};
use super::{CostBound, CostFormula};
use crate::context::SCANNED_PER_STEP;
use crate::record::{Place, Record, RecordRef, Tag};

/// Maximum terms and paths of a formula that is kept, as following its paths recurses.
const MAX_PARTS: usize = 512;

/// Maximum cells to measure for one record.
const MAX_CELLS: usize = 1 << 16;

/// Maximum cells to visit for one record and all of its param records. A path that finds nothing visits cells, too.
const MAX_VISITS: u64 = 1 << 21;

/// A [`Term`] in 16 bytes. A formula computes all of its steps in order, and the last one is its result.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
enum Step {
    Len(PathId),
    Size(PathId),
    /// Each operand is the sum of an earlier result and a constant. Results count from 1, and number 0 is always 0.
    Binary(Operator, [u16; 2], [u32; 2]),
}

impl Step {
    /// `None` if a constant is far above any limit. `paths` has the indexes of the formula's paths in the pool.
    fn of(term: Term, paths: &[PathId]) -> Option<Step> {
        let result = |amount: Amount| u16::try_from(amount.term.map_or(0, |term| term + 1)).ok();
        let constant = |amount: Amount| u32::try_from(amount.constant).ok();
        Some(match term {
            Term::Len(path) => Step::Len(*paths.get(path as usize)?),
            Term::Size(path) => Step::Size(*paths.get(path as usize)?),
            Term::Binary(operator, a, b) => {
                Step::Binary(operator, [result(a)?, result(b)?], [constant(a)?, constant(b)?])
            }
        })
    }
}

/// A maximum cost with its limit.
#[derive(Debug, Clone, Copy)]
struct Formula {
    /// In [`Formulas::steps`]. Their result is added to the constant.
    steps: u32,
    constant: u64,
    limit: u64,
}

/// Collects the formulas of a prefilter. Equal paths are stored once, and so are the steps of formulas that differ by a constant.
#[derive(Default)]
pub(in crate::prefilter) struct FormulaPool {
    paths: Interned<Path>,
    steps: Interned<Box<[Step]>>,
    formulas: Vec<Formula>,
}

impl FormulaPool {
    /// Returns the number of the formula. `None` if it is too long.
    pub(in crate::prefilter) fn add(&mut self, formula: CostFormula, limit: u64) -> Option<u32> {
        if formula.terms.len() + formula.paths.len() > MAX_PARTS {
            return None;
        }
        let mut paths = Vec::new();
        for path in formula.paths {
            paths.push(self.paths.add(path.renumbered(&paths)));
        }
        // A formula has only the terms that its cost depends on, so that of the cost is the last.
        let steps = formula.terms.iter().map(|term| Step::of(*term, &paths)).collect::<Option<_>>()?;
        self.formulas.push(Formula { steps: self.steps.add(steps), constant: formula.cost.constant, limit });
        Some(self.formulas.len() as u32 - 1)
    }

    pub(in crate::prefilter) fn finish(self) -> Formulas {
        Formulas { paths: self.paths.items.into(), steps: self.steps.items.into(), formulas: self.formulas.into() }
    }
}

/// The formulas of a prefilter.
#[derive(Debug)]
pub(in crate::prefilter) struct Formulas {
    paths: Box<[Path]>,
    steps: Box<[Box<[Step]>]>,
    formulas: Box<[Formula]>,
}

/// What is known of the current records. Each entry has the number of the generation in which it is valid.
#[derive(Debug, Default)]
pub(in crate::prefilter) struct Measurements {
    record: Generation,
    /// It also ends with that of the record.
    param: Generation,
    paths: Vec<(u64, Measured)>,
    /// The last result of each list of steps.
    totals: Vec<(u64, u64)>,
    /// Those of the formula that is being computed.
    results: Vec<u64>,
    /// See [`MAX_VISITS`].
    visits: u64,
}

/// The time for which a record stays the same.
#[derive(Debug, Default)]
struct Generation {
    number: u64,
    cells: Vec<u32>,
}

/// The values at a path.
#[derive(Debug, Clone, Default)]
struct Measured {
    /// In [`Generation::cells`].
    cells: Range<usize>,
    in_param: bool,
    largest: u32,
}

impl Measurements {
    pub(in crate::prefilter) fn forget(&mut self) {
        self.record.number = self.param.number + 1;
        self.record.cells.clear();
        self.visits = 0;
        self.forget_param();
    }

    pub(in crate::prefilter) fn forget_param(&mut self) {
        self.param.number = self.param.number.max(self.record.number) + 1;
        self.param.cells.clear();
    }

    fn generation(&mut self, of_param: bool) -> &mut Generation {
        if of_param { &mut self.param } else { &mut self.record }
    }
}

impl Formulas {
    pub(in crate::prefilter) fn bytes(&self) -> usize {
        let name = |path: &Path| if let Path::Field(_, name) = path { name.len() } else { 0 };
        size_of_val(&*self.paths)
            + self.paths.iter().map(name).sum::<usize>()
            + self.steps.iter().map(|steps| size_of_val(&**steps)).sum::<usize>()
    }

    /// The maximum cost by a formula, and its limit. `None` if the values cannot be measured.
    pub(in crate::prefilter) fn measure(
        &self,
        formula: u32,
        record: &Record<'_>,
        param: Option<&Record<'_>>,
        known: &mut Measurements,
    ) -> Option<(u64, u64)> {
        let Formula { steps, constant, limit } = *self.formulas.get(formula as usize)?;
        known.totals.resize(known.totals.len().max(self.steps.len()), (0, 0));
        let (generation, mut total) = *known.totals.get(steps as usize)?;
        if generation != known.param.number {
            known.paths.resize_with(known.paths.len().max(self.paths.len()), Default::default);
            total = Measuring { formulas: self, record, param, known }.total(self.steps.get(steps as usize)?)?;
            *known.totals.get_mut(steps as usize)? = (known.param.number, total);
        }
        Some((constant.saturating_add(total), limit))
    }
}

struct Measuring<'m> {
    formulas: &'m Formulas,
    record: &'m Record<'m>,
    param: Option<&'m Record<'m>>,
    known: &'m mut Measurements,
}

impl Measuring<'_> {
    fn total(&mut self, steps: &[Step]) -> Option<u64> {
        self.known.results.clear();
        self.known.results.push(0);
        for step in steps {
            let result = match *step {
                Step::Len(path) => self.largest(path, Term::Len(path))?,
                Step::Size(path) => self.largest(path, Term::Size(path))?,
                Step::Binary(operator, [a, b], [plus_a, plus_b]) => {
                    let result = |number: u16| self.known.results.get(usize::from(number));
                    operator.apply(result(a)?.saturating_add(plus_a.into()), result(b)?.saturating_add(plus_b.into()))
                }
            };
            self.known.results.push(result);
        }
        self.known.results.last().copied()
    }

    /// The value of a term that measures a path.
    fn largest(&mut self, path: PathId, term: Term) -> Option<u64> {
        let any @ Path::Any = self.formulas.paths.get(path as usize)? else {
            return Some(self.path(path)?.largest.into());
        };
        let bound = CostBound {
            max_len: self.record.longest().max(self.param.map_or(0, Record::longest)),
            max_size: self.record.largest().max(self.param.map_or(0, Record::largest)),
        };
        Some(bound.most(term, Some(any)))
    }

    #[inline]
    fn path(&mut self, id: PathId) -> Option<Measured> {
        let (generation, measured) = self.known.paths.get(id as usize)?;
        if *generation == self.known.record.number || *generation == self.known.param.number {
            return Some(measured.clone());
        }
        let measured = self.follow(self.formulas.paths.get(id as usize)?)?;
        let generation = self.known.generation(measured.in_param).number;
        *self.known.paths.get_mut(id as usize)? = (generation, measured.clone());
        Some(measured)
    }

    /// Finds the values at a path.
    fn follow(&mut self, path: &Path) -> Option<Measured> {
        let Measured { cells: parents, in_param, .. } = match path {
            Path::Field(parent, _) | Path::Element(parent) => self.path(*parent)?,
            _ => Measured { in_param: *path == Path::ParamRoot, ..Measured::default() },
        };
        // Policies for several kinds name many paths that an object does not have.
        if parents.is_empty() && matches!(path, Path::Field(..) | Path::Element(_)) {
            return Some(Measured { in_param, ..Measured::default() });
        }
        let record = if in_param { self.param? } else { self.record };
        if self.known.visits > MAX_VISITS {
            return None;
        }
        let Measurements { record: of_record, param: of_param, visits, .. } = &mut *self.known;
        let cells = if in_param { &mut of_param.cells } else { &mut of_record.cells };
        *visits += parents.len() as u64;
        let first = cells.len();
        match path {
            Path::Any => return None,
            Path::Root(root) => cells.extend(Some(*root).filter(|root| *root < record.roots())),
            Path::ParamRoot => cells.push(0),
            Path::Field(_, name) => {
                let mut hint = 0;
                for parent in parents {
                    let parent = *cells.get(parent)?;
                    *visits += u64::from(record.cell(parent)?.len) / SCANNED_PER_STEP;
                    let mut place = Place::of(RecordRef::new(record, parent));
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
                    *visits += u64::from(children);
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
