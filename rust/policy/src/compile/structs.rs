//! Finds out whether an expression only passes on the structs that it constructs.
//!
//! The evaluator can put an `Object` or a `JSONPatch` into lists, maps and optionals, take it out again, and compare it
//! with null. It does not reproduce anything else that upstream does with one, such as reading a field.

use celgate_cel::ast::{Comprehension, Expr, ExprKind, Literal};
use celgate_cel::check::Checked;
use celgate_cel::types::Type;

/// The least number of lists and maps around a struct in a value. Optionals do not count. `None` if there is no struct.
type Depth = Option<u32>;

/// The expression can use a struct in an unsupported way.
struct Unsupported;

/// Whether the evaluator supports all uses of structs in an expression.
pub(super) fn are_only_passed_on(checked: &Checked) -> bool {
    Analysis { checked, scope: Vec::new() }.depth(&checked.ast.expr).is_ok()
}

struct Analysis<'e> {
    checked: &'e Checked,
    /// The variables of the enclosing comprehensions, innermost last.
    scope: Vec<(&'e str, Depth)>,
}

fn either(a: Depth, b: Depth) -> Depth {
    a.into_iter().chain(b).min()
}

fn container(member: Depth) -> Depth {
    member.map(|depth| depth.saturating_add(1))
}

/// The depth in an element or entry of a value. A struct has none.
fn member(container: Depth) -> Result<Depth, Unsupported> {
    container.map(|depth| depth.checked_sub(1).ok_or(Unsupported)).transpose()
}

impl<'e> Analysis<'e> {
    /// The recursion is safe because the parser limits the depth of expressions.
    fn depth(&mut self, expr: &'e Expr) -> Result<Depth, Unsupported> {
        Ok(match &expr.kind {
            ExprKind::Unspecified | ExprKind::Literal(_) => None,
            ExprKind::Ident(name) => self.scope.iter().rev().find(|(known, _)| known == name).and_then(|found| found.1),
            ExprKind::Struct { type_name, fields } => {
                let is_open = celgate_k8s::mutation::is_constructed(type_name.trim_start_matches('.'));
                for field in fields {
                    if self.entry(&field.value, field.optional)?.is_some() && !is_open {
                        return Err(Unsupported);
                    }
                }
                is_open.then_some(0)
            }
            ExprKind::List { elements, optional_indices } => {
                let mut depth = None;
                for (index, element) in elements.iter().enumerate() {
                    let is_optional = optional_indices.binary_search(&(index as u32)).is_ok();
                    depth = either(depth, self.entry(element, is_optional)?);
                }
                container(depth)
            }
            ExprKind::Map { entries } => {
                let mut depth = None;
                for entry in entries {
                    self.without_structs([&entry.key])?;
                    depth = either(depth, self.entry(&entry.value, entry.optional)?);
                }
                container(depth)
            }
            ExprKind::Select { operand, test_only, .. } => member(self.depth(operand)?)?.filter(|_| !test_only),
            ExprKind::Call { target, function, args } => self.call(target.as_deref(), function, args)?,
            ExprKind::Comprehension(comprehension) => self.comprehension(comprehension)?,
        })
    }

    fn call(&mut self, target: Option<&'e Expr>, function: &str, args: &'e [Expr]) -> Result<Depth, Unsupported> {
        Ok(match (target, function, args) {
            (None, "_?_:_", [condition, yes, no]) => {
                self.without_structs([condition])?;
                either(self.depth(yes)?, self.depth(no)?)
            }
            (None, "_==_" | "_!=_", [value, null] | [null, value])
                if matches!(null.kind, ExprKind::Literal(Literal::Null)) =>
            {
                self.depth(value)?;
                None
            }
            (None, "_+_", [left, right]) => container(member(either(self.depth(left)?, self.depth(right)?))?),
            (None, "_[_]" | "_[?_]" | "_?._", [operand, key]) => {
                self.without_structs([key])?;
                member(self.depth(operand)?)?
            }
            (None, "size", [of]) | (Some(of), "size", []) => member(self.depth(of)?)?.and(None),
            (Some(list), "first" | "last", []) => member(self.depth(list)?)?,
            (Some(list), "flatten" | "reverse" | "slice", args) => {
                self.without_structs(args)?;
                member(self.depth(list)?)?.and(Some(1))
            }
            (None, "cel.@mapInsert", [map, key, value]) => {
                self.without_structs([key])?;
                either(self.depth(map)?, container(self.depth(value)?))
            }
            (None, "dyn" | "optional.of", [value]) => self.depth(value)?,
            (Some(optional), "value", []) => self.entry(optional, true)?,
            (Some(optional), "hasValue", []) => self.entry(optional, true)?.and(None),
            (Some(optional), "or" | "orValue", [other]) => either(self.entry(optional, true)?, self.depth(other)?),
            (None, "optional.unwrap", [list]) | (Some(list), "unwrapOpt", []) if self.is_list_of_optionals(list) => {
                self.depth(list)?
            }
            _ => self.without_structs(target.into_iter().chain(args))?,
        })
    }

    /// One pass through the loop is enough: macros only append to their accumulators.
    fn comprehension(&mut self, c: &'e Comprehension) -> Result<Depth, Unsupported> {
        let element = member(self.depth(&c.iter_range)?)?;
        let initial = self.depth(&c.accu_init)?;
        let outside = self.scope.len();
        self.scope.push((&c.accu_var, initial));
        if c.iter_var2.is_empty() {
            self.scope.push((&c.iter_var, element));
        } else {
            self.scope.extend([(c.iter_var.as_str(), None), (&c.iter_var2, element)]);
        }
        self.without_structs([&c.loop_condition])?;
        let step = self.depth(&c.loop_step)?;
        self.scope.truncate(outside);
        self.scope.push((&c.accu_var, either(initial, step)));
        let result = self.depth(&c.result);
        self.scope.truncate(outside);
        result
    }

    /// A value that may have to be an optional. The error for another value would print the struct.
    fn entry(&mut self, expr: &'e Expr, must_be_optional: bool) -> Result<Depth, Unsupported> {
        let depth = self.depth(expr)?;
        let is_optional = self.checked.types.get(&expr.id).and_then(Type::optional_inner).is_some();
        if depth.is_some() && must_be_optional && !is_optional { Err(Unsupported) } else { Ok(depth) }
    }

    fn is_list_of_optionals(&self, expr: &Expr) -> bool {
        matches!(self.checked.types.get(&expr.id), Some(Type::List(element)) if element.optional_inner().is_some())
    }

    fn without_structs(&mut self, exprs: impl IntoIterator<Item = &'e Expr>) -> Result<Depth, Unsupported> {
        for expr in exprs {
            if self.depth(expr)?.is_some() {
                return Err(Unsupported);
            }
        }
        Ok(None)
    }
}
