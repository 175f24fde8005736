//! What is known of the size of a value, and of the values inside it.

use std::rc::Rc;

use super::amount::{Amount, Amounts, Path, PathId, Term};
use crate::cost::{Arithmetic, Fraction, Operand};
use crate::function::{CostFn, Output};
use crate::plan::Constant;

/// Maximum paths of a value. With more, it counts as any value of the record.
const MAX_PATHS: usize = 32;

/// A field with a longer name counts as any field, because each path has a copy of the name.
const MAX_NAME_BYTES: usize = 128;

/// Maximum bytes of `string(x)` where `x` is a scalar but no string.
const MAX_SCALAR_BYTES: u64 = 512;

/// Maximum nesting of computed lists.
const MAX_DEPTH: u8 = 8;

/// The maximum size of a value that is computed, or that is in the record at one of some paths.
#[derive(Debug, Clone, Default)]
pub(super) struct Size {
    paths: Vec<PathId>,
    /// Elements or entries of a computed value.
    len: Amount,
    /// As `len`, but also the bytes of a computed string.
    size: Amount,
    /// The elements, keys and values of a computed value.
    inner: Option<Rc<Size>>,
    depth: u8,
}

impl Size {
    pub(super) const UNBOUNDED: Size =
        Size { paths: Vec::new(), len: Amount::UNBOUNDED, size: Amount::UNBOUNDED, inner: None, depth: 0 };

    pub(super) fn of_string(bytes: Amount) -> Size {
        Size { size: bytes, ..Size::default() }
    }

    /// A list or map. `inner` is the size of everything in it.
    pub(super) fn of_list(len: Amount, inner: Size) -> Size {
        Size::with_inner(len, len, inner)
    }

    fn with_inner(len: Amount, size: Amount, inner: Size) -> Size {
        if inner.depth >= MAX_DEPTH {
            return Size::UNBOUNDED;
        }
        Size { paths: Vec::new(), len, size, depth: inner.depth + 1, inner: Some(Rc::new(inner)) }
    }
}

impl Amounts {
    pub(super) fn at(&mut self, path: Path) -> Size {
        Size { paths: vec![self.paths.add(path)], ..Size::default() }
    }

    pub(super) fn of_constant(&mut self, constant: &Constant) -> Size {
        let (len, parts): (usize, Vec<&Constant>) = match constant {
            Constant::String(text) | Constant::Error(text) | Constant::Type(text) => {
                return Size::of_string(Amount::of(text.len() as u64));
            }
            Constant::Bytes(bytes) => return Size::of_string(Amount::of(bytes.len() as u64)),
            Constant::List(elements) => (elements.len(), elements.iter().collect()),
            Constant::Map(entries) => (entries.len(), entries.iter().flat_map(|(key, value)| [key, value]).collect()),
            _ => return Size::default(),
        };
        let inner = parts.into_iter().fold(Size::default(), |inner, part| {
            let part = self.of_constant(part);
            self.either(&inner, &part)
        });
        Size::of_list(Amount::of(len as u64), inner)
    }

    /// The iterations of a comprehension over the value.
    pub(super) fn len(&mut self, value: &Size) -> Amount {
        self.with_paths(value.len, &value.paths, Term::Len)
    }

    /// The size that costs depend on, except that this is 1 for scalars.
    pub(super) fn size(&mut self, value: &Size) -> Amount {
        self.with_paths(value.size, &value.paths, Term::Size)
    }

    fn with_paths(&mut self, computed: Amount, paths: &[PathId], measure: fn(PathId) -> Term) -> Amount {
        paths.iter().fold(computed, |most, path| {
            let measured = self.of_term(measure(*path));
            self.max(most, measured)
        })
    }

    /// A field of the value or, without a name, any element, key or field.
    pub(super) fn part(&mut self, value: &Size, name: Option<&str>) -> Size {
        if value.len.is_unbounded() {
            return Size::UNBOUNDED;
        }
        let any = self.paths.add(Path::Any);
        let name = name.filter(|name| name.len() <= MAX_NAME_BYTES);
        let child = |&parent: &PathId| match name {
            _ if parent == any => any,
            Some(name) => self.paths.add(Path::Field(parent, name.into())),
            None => self.paths.add(Path::Element(parent)),
        };
        let in_record = Size { paths: value.paths.iter().map(child).collect(), ..Size::default() };
        match &value.inner {
            Some(inner) => self.either(&in_record, inner),
            None => in_record,
        }
    }

    /// A value that is one of two.
    pub(super) fn either(&mut self, a: &Size, b: &Size) -> Size {
        let mut paths = [&*a.paths, &*b.paths].concat();
        paths.sort_unstable();
        paths.dedup();
        if paths.len() > MAX_PATHS {
            paths = vec![self.paths.add(Path::Any)];
        }
        let inner = match (&a.inner, &b.inner) {
            (Some(a), Some(b)) => Some(Rc::new(self.either(a, b))),
            (a, b) => a.clone().or_else(|| b.clone()),
        };
        Size { paths, len: self.max(a.len, b.len), size: self.max(a.size, b.size), inner, depth: a.depth.max(b.depth) }
    }

    /// The result of a function.
    pub(super) fn of_output(&mut self, output: Output, args: &[Size]) -> Size {
        match (output, args) {
            (Output::Scalar, _) => Size::default(),
            (Output::Argument, [a]) => a.clone(),
            (Output::Concatenation, [a, b]) => self.concat(a, b),
            (Output::Formatted, [a]) => Size::of_string(self.size(a).plus(MAX_SCALAR_BYTES)),
            (Output::Substring, [text, ..]) => Size::of_string(self.size(text)),
            (Output::Substrings, [text, ..]) => {
                let size = self.size(text);
                Size::of_list(size.plus(1), Size::of_string(size))
            }
            (Output::Replaced, [text, _, new, ..]) => {
                let (text, new) = (self.size(text), self.size(new));
                let inserted = self.product(text.plus(1), new);
                Size::of_string(self.sum(text, inserted))
            }
            (Output::Joined, [list, separator @ ..]) => {
                let element = self.part(list, None);
                let each = separator.iter().fold(element, |element, separator| self.concat(&element, separator));
                let (len, each) = (self.len(list), self.size(&each));
                Size::of_string(self.product(len, each))
            }
            _ => Size::UNBOUNDED,
        }
    }

    /// `a + b`, for strings or lists.
    fn concat(&mut self, a: &Size, b: &Size) -> Size {
        let (lens, sizes) = ([self.len(a), self.len(b)], [self.size(a), self.size(b)]);
        let parts = [self.part(a, None), self.part(b, None)];
        Size::with_inner(self.sum(lens[0], lens[1]), self.sum(sizes[0], sizes[1]), self.either(&parts[0], &parts[1]))
    }
}

/// Computes the formula of a cost for all calls with arguments and results of at most these sizes.
pub(super) struct AnyCall<'c> {
    pub(super) amounts: &'c mut Amounts,
    pub(super) args: &'c [Size],
    pub(super) result: &'c Size,
}

impl Arithmetic for AnyCall<'_> {
    type Number = Amount;

    fn one(&mut self) -> Amount {
        Amount::of(1)
    }

    fn size(&mut self, operand: Operand) -> Amount {
        let value = match operand {
            Operand::CelGo(index) | Operand::Kubernetes(index) => self.args.get(usize::from(index)),
            Operand::Result => Some(self.result),
        };
        // A value without a size has the size 1.
        value.map_or(Amount::UNBOUNDED, |value| self.amounts.size(value).plus(1))
    }

    fn sum(&mut self, a: Amount, b: Amount) -> Amount {
        self.amounts.sum(a, b)
    }

    fn product(&mut self, a: Amount, b: Amount) -> Amount {
        self.amounts.product(a, b)
    }

    fn min(&mut self, a: Amount, b: Amount) -> Amount {
        self.amounts.min(a, b)
    }

    fn fraction(&mut self, number: Amount, fraction: Fraction) -> Amount {
        self.amounts.fraction(number, fraction as u64)
    }

    fn custom(&mut self, _: CostFn) -> Amount {
        Amount::UNBOUNDED
    }
}
