//! Evaluates variables and selections (cel-go `interpreter/attributes.go`).

use super::Machine;
use super::logic::Truth;
use super::rules::Rules;
use crate::context::EvalContext;
use crate::cost::SELECT_AND_IDENT;
use crate::message::object::{self, Member};
use crate::ops::{number, same_bytes};
use crate::path_cache::PathEnd;
use crate::plan::{Attribute, Base, Constant, Hint, Name, Qualifier, QualifierKind};
use crate::record::{Place, RecordRef};
use crate::release::Release;
use crate::value::{LazyMap, ListView, MapView, Value};

/// The result of a selection.
#[derive(Clone, Copy)]
enum Found<'a> {
    Value(Value<'a>),
    /// There is no such field or element. A message field that is not set has a default value.
    Missing(Option<Value<'a>>),
    Fail(Value<'a>),
}

impl<'a, R: Rules> Machine<'a, '_, R> {
    /// Evaluates an attribute node. Costs 1 besides the selections, unless it is a conditional.
    pub(super) fn attribute(&mut self, index: u32) -> Value<'a> {
        let Some(attribute) = self.program.attributes.get(index as usize) else {
            return Value::Null;
        };
        if R::SHORTCUTS && attribute.is_field_path {
            return self.fields(attribute, SELECT_AND_IDENT);
        }
        let value = self.resolve(attribute);
        if R::TRACKED {
            self.forget_attribute(attribute);
        }
        match (&attribute.base, value) {
            (Base::Conditional(..), _) | (_, Value::Halt) => value,
            _ => self.charge_ident(value),
        }
    }

    /// `has()`. Costs nothing besides the selections.
    pub(super) fn test(&mut self, index: u32) -> Truth {
        let Some(attribute) = self.program.attributes.get(index as usize) else {
            return self.other(Value::Null);
        };
        let found =
            if R::SHORTCUTS && attribute.is_field_path { self.fields(attribute, 0) } else { self.resolve(attribute) };
        if R::TRACKED {
            self.forget_attribute(attribute);
        }
        if !R::STOPS_AT_ERRORS
            && attribute.test_refunds_cost()
            && !matches!(found, Value::Halt)
            && !self.ctx.uncharge(SELECT_AND_IDENT)
        {
            return self.other(Value::Halt);
        }
        match found {
            Value::Optional(inner) => Truth::of(inner.is_some()),
            value => self.truth_of(value),
        }
    }

    /// The value of a caller's variable, if it is bound.
    #[inline]
    fn variable(&self, slot: u32) -> Option<Value<'a>> {
        self.variables.get(slot as usize).copied().flatten()
    }

    /// Evaluates an attribute that is a field path. `ident` is the cost of the attribute itself. Fields of records are
    /// selected without evaluating anything in between, and charged together.
    fn fields(&mut self, attribute: &'a Attribute, ident: u64) -> Value<'a> {
        let base = match attribute.base {
            Base::Local(place) => self.locals.get(place as usize).copied(),
            Base::Slot(slot, _) => self.variable(slot),
            _ => None,
        };
        let path = attribute.path.of(&self.program.qualifiers);
        let record = match base {
            Some(Value::Record(record)) => record,
            Some(Value::Lazy(map)) => return self.lazy_fields(attribute, map, ident),
            _ => return self.rest(attribute, 0, base.map(|base| self.base(base)), ident),
        };
        if let Some(paths) = &self.ctx.caches.paths
            && let Some(end) = paths.get(record, attribute.path_id.number())
        {
            if !self.ctx.charge_units(path.len() as u64 + ident) {
                return Value::Halt;
            }
            return match end {
                PathEnd::Missing => Value::Bool(false),
                PathEnd::Cell(_) if attribute.is_test => Value::Bool(true),
                PathEnd::Cell(cell) => record.value_at(cell),
            };
        }
        self.record_fields(attribute, record, 0, ident)
    }

    /// As [`Self::fields`], for a path that begins in a lazy map, as in `variables.pod.spec`.
    #[inline(never)]
    fn lazy_fields(&mut self, attribute: &'a Attribute, map: &'a dyn LazyMap<'a>, ident: u64) -> Value<'a> {
        let path = attribute.path.of(&self.program.qualifiers);
        if let Some(first @ Qualifier { kind: QualifierKind::String(name), .. }) = path.first() {
            match lazy_field(self.ctx, map, first, self.program.text(*name)) {
                Found::Fail(Value::Halt) => return Value::Halt,
                Found::Value(value) if path.len() == 1 => return self.charged_units(1 + ident, value),
                Found::Value(Value::Record(record)) => return self.record_fields(attribute, record, 1, ident),
                _ => {}
            }
        }
        // The map has kept the value, if it has computed one.
        self.rest(attribute, 0, Some(Value::Lazy(map)), ident)
    }

    /// Continues [`Self::fields`] in a record, which the first `steps` selections have led to.
    #[inline(always)]
    fn record_fields(
        &mut self,
        attribute: &'a Attribute,
        record: RecordRef<'a>,
        steps: usize,
        ident: u64,
    ) -> Value<'a> {
        let path = attribute.path.of(&self.program.qualifiers);
        let start = (steps == 0).then_some(record);
        let mut place = Place::of(record);
        for (i, qualifier) in path.iter().enumerate().skip(steps) {
            let (name, test) = match qualifier.kind {
                QualifierKind::String(name) => (name, false),
                QualifierKind::Test(name) => (name, true),
                _ => break,
            };
            if !place.is_map() {
                return self.rest(attribute, i, place.value(), ident);
            }
            let name = self.program.text(name);
            let found = enter(&mut place, name, &qualifier.hint);
            if !found || test || !place.is_good() {
                let value = match if found { place.value() } else { None } {
                    Some(error @ Value::Error(_)) => error,
                    Some(_) => {
                        self.cache_path(attribute, start, PathEnd::Cell(place.index()));
                        Value::Bool(true)
                    }
                    None if test => {
                        self.cache_path(attribute, start, PathEnd::Missing);
                        Value::Bool(false)
                    }
                    None => self.ctx.error_with("no such key: ", name),
                };
                return self.charged_units(i as u64 + 1 + ident, value);
            }
        }
        self.cache_path(attribute, start, PathEnd::Cell(place.index()));
        if !self.ctx.charge_units(path.len() as u64 + ident) {
            return Value::Halt;
        }
        place.present()
    }

    /// Caches where a path ends, for other expressions. `start` is `None` unless it begins in a record. Empty paths have no number.
    #[inline]
    fn cache_path(&self, attribute: &Attribute, start: Option<RecordRef<'a>>, end: PathEnd) {
        if let (Some(paths), Some(from), 1..) = (&self.ctx.caches.paths, start, attribute.path_id.number()) {
            paths.insert(from, attribute.path_id.number(), end);
        }
    }

    /// Continues [`Self::fields`] after the first `steps` selections, one by one.
    #[inline(never)]
    fn rest(&mut self, attribute: &'a Attribute, steps: usize, value: Option<Value<'a>>, ident: u64) -> Value<'a> {
        if !self.ctx.charge_units(steps as u64) {
            return Value::Halt;
        }
        let path = attribute.path.of(&self.program.qualifiers).get(steps..).unwrap_or_default();
        let value = match (value, attribute.base) {
            (Some(value), _) if path.is_empty() || matches!(value, Value::Halt) => value,
            (Some(value), _) => self.select(path, value),
            (None, Base::Slot(_, name)) => self.missing(name),
            (None, _) => Value::Null,
        };
        if let Value::Halt = value { value } else { self.charged(ident, value) }
    }

    /// Charges steps that cost 1 each. Returns the value, or a halt if that exceeds the limit.
    #[inline]
    fn charged_units(&self, steps: u64, value: Value<'a>) -> Value<'a> {
        if self.ctx.charge_units(steps) { value } else { Value::Halt }
    }

    fn forget_attribute(&mut self, attribute: &Attribute) {
        let id = |index: u32| self.program.attributes.get(index as usize).map_or(0, |attribute| attribute.id);
        if let Base::Conditional(condition, truthy, falsy) = attribute.base {
            let (truthy, falsy) = (id(truthy), id(falsy));
            self.forget(falsy);
            self.forget(truthy);
            self.drop_node(condition);
        } else {
            self.forget(attribute.id);
        }
    }

    /// The value of an attribute. Charges the selections, but not the attribute itself.
    pub(super) fn resolve(&mut self, attribute: &'a Attribute) -> Value<'a> {
        let base = match attribute.base {
            Base::Slot(slot, name) => match self.variable(slot) {
                Some(value) => value,
                None => return self.missing(name),
            },
            Base::Missing(name) => return self.missing(name),
            Base::Local(place) => self.locals.get(place as usize).copied().unwrap_or(Value::Null),
            Base::Accumulator(place, first) => self.accumulator(place, first),
            Base::Node(node) => match self.node(node) {
                error if error.is_error_or_halt() => return error,
                value => value,
            },
            Base::Conditional(condition, truthy, falsy) => {
                return match self.branch(condition, truthy, falsy) {
                    Ok(branch) => self.resolve(branch),
                    Err(error) => error,
                };
            }
        };
        let base = self.base(base);
        // The error of a variable, unlike that of an expression, is passed to the first selection, which is charged.
        if attribute.path.len == 0 || matches!(base, Value::Halt) {
            return base;
        }
        self.select(attribute.path.of(&self.program.qualifiers), base)
    }

    fn missing(&self, name: Name) -> Value<'a> {
        self.ctx.errorf(format_args!("no such attribute(s): {}", self.program.text(name)))
    }

    /// The branch that a conditional takes, or its error.
    fn branch(&mut self, condition: u32, truthy: u32, falsy: u32) -> Result<&'a Attribute, Value<'a>> {
        let branch = match self.truth(condition) {
            Truth::True => truthy,
            Truth::False => falsy,
            Truth::Other if self.non_bool.is_error_or_halt() => return Err(self.non_bool),
            Truth::Other => return Err(self.ctx.error("no such overload")),
        };
        self.program.attributes.get(branch as usize).ok_or(Value::Null)
    }

    /// Follows a path. After an optional selection, or from an optional, all selections are optional.
    fn select(&mut self, path: &'a [Qualifier], base: Value<'a>) -> Value<'a> {
        let (mut value, mut optional) = match base {
            Value::Optional(None) => return base,
            Value::Optional(Some(inner)) => (*inner, true),
            _ => (base, false),
        };
        for qualifier in path {
            optional |= qualifier.optional;
            let found = self.qualify(qualifier, value, optional);
            value = match found {
                // An error that was found as a value is passed to the next selection, which is charged.
                Found::Value(value) => value,
                Found::Missing(_) => return Value::Optional(None),
                Found::Fail(error) => return error,
            };
        }
        if optional { crate::library::optional::some(self.ctx, value) } else { value }
    }

    /// Does one selection. Costs 1, but nothing if it is optional and finds nothing. In older releases of cel-go, an
    /// optional selection that fails costs nothing either.
    fn qualify(&mut self, qualifier: &'a Qualifier, object: Value<'a>, optional: bool) -> Found<'a> {
        let found = match qualifier.kind {
            QualifierKind::String(field) => self.field(qualifier, field, object),
            QualifierKind::Test(field) => match self.field(qualifier, field, object) {
                found @ (Found::Fail(_) | Found::Value(Value::Halt)) => found,
                found if optional => found,
                Found::Value(_) => Found::Value(Value::Bool(true)),
                Found::Missing(_) => Found::Value(Value::Bool(false)),
            },
            QualifierKind::Constant(index) => lookup(self.ctx, object, self.key(index)),
            QualifierKind::Attribute(index) | QualifierKind::Computed(index) => self.dynamic(index, object, optional),
        };
        let value = match found {
            Found::Fail(Value::Halt) | Found::Value(Value::Halt) => return Found::Fail(Value::Halt),
            Found::Missing(_) if optional => return found,
            Found::Fail(_) if optional && !R::STOPS_AT_ERRORS => return found,
            Found::Value(value) | Found::Fail(value) | Found::Missing(Some(value)) => value,
            Found::Missing(None) => self.missing_key(qualifier.kind, object),
        };
        if R::TRACKED {
            if let QualifierKind::Computed(_) = qualifier.kind {
                self.forget(qualifier.id);
            }
            self.observe(qualifier.id, value);
        }
        match found {
            _ if !self.ctx.charge(SELECT_AND_IDENT) => Found::Fail(Value::Halt),
            Found::Fail(_) | Found::Missing(None) => Found::Fail(value),
            Found::Value(_) | Found::Missing(Some(_)) => Found::Value(value),
        }
    }

    /// Selects by a key that is the value of an attribute.
    fn dynamic(&mut self, index: u32, object: Value<'a>, optional: bool) -> Found<'a> {
        let Some(mut attribute) = self.program.attributes.get(index as usize) else {
            return Found::Missing(None);
        };
        // The error about a key depends on the branch that it comes from.
        while R::HAS_GO_INPUTS
            && let Base::Conditional(condition, truthy, falsy) = attribute.base
        {
            match self.branch(condition, truthy, falsy) {
                Ok(branch) => attribute = branch,
                Err(error) => return Found::Fail(error),
            }
        }
        let key = self.resolve(attribute);
        match key {
            Value::Error(_) | Value::Halt => Found::Fail(key),
            Value::String(_) | Value::Int(_) | Value::Uint(_) | Value::Double(_) | Value::Bool(_) => {
                match lookup(self.ctx, object, key) {
                    Found::Missing(None) if !optional => Found::Fail(missing(self.ctx, object, key)),
                    found => found,
                }
            }
            _ => {
                let go_type = match key {
                    Value::Null if self.is_go_value(attribute) => "<nil>",
                    Value::Record(list) if list.is_list() && self.is_go_value(attribute) => "[]interface {}",
                    Value::Record(_) if self.is_go_value(attribute) => "map[string]interface {}",
                    _ => key.go_type_name_in(self.program.release),
                };
                Found::Fail(self.ctx.errorf(format_args!("invalid qualifier type: {go_type}")))
            }
        }
    }

    /// Whether upstream resolves an attribute without making a CEL value: it starts at unstructured content, and selects by
    /// strings and ints.
    #[cold]
    fn is_go_value(&self, attribute: &Attribute) -> bool {
        let is_native = |qualifier: &Qualifier| match qualifier.kind {
            QualifierKind::Constant(index) => matches!(self.key(index), Value::Int(_)),
            _ => true,
        };
        let Base::Slot(slot, _) = attribute.base else { return false };
        R::HAS_GO_INPUTS
            && matches!(self.variable(slot), Some(Value::Record(_) | Value::Null))
            && attribute.path.of(&self.program.qualifiers).iter().all(is_native)
    }

    /// The value of a constant key.
    fn key(&self, index: u32) -> Value<'a> {
        self.program.cold().constants.get(index as usize).and_then(Constant::in_place).unwrap_or(Value::Null)
    }

    fn missing_key(&self, kind: QualifierKind, object: Value<'a>) -> Value<'a> {
        let key = match kind {
            QualifierKind::String(field) | QualifierKind::Test(field) => Value::String(self.program.text(field)),
            QualifierKind::Constant(index) => self.key(index),
            QualifierKind::Attribute(_) | QualifierKind::Computed(_) => Value::Null,
        };
        missing(self.ctx, object, key)
    }

    /// Selects a field by its name.
    #[inline]
    fn field(&self, qualifier: &'a Qualifier, name: Name, object: Value<'a>) -> Found<'a> {
        let name = self.program.text(name);
        let found = match object {
            Value::Record(record) if !record.is_list() => {
                let mut place = Place::of(record);
                if enter(&mut place, name, &qualifier.hint) { place.value() } else { None }
            }
            Value::Lazy(map) => return lazy_field(self.ctx, map, qualifier, name),
            _ => return lookup(self.ctx, object, Value::String(name)),
        };
        match found {
            Some(error @ Value::Error(_)) => Found::Fail(error),
            Some(value) => Found::Value(value),
            None => Found::Missing(None),
        }
    }
}

/// Moves to a field. Tries the position in the hint first, and updates it.
#[inline(always)]
fn enter(place: &mut Place<'_>, name: &str, hint: &Hint) -> bool {
    let (known, parent) = (hint.get(), *place);
    let mut position = known;
    let found = place.enter(name, &mut position);
    if position != known && parent.deserves_hint() {
        hint.set(position);
    }
    found
}

fn lazy_field<'a>(ctx: &EvalContext<'a>, map: &'a dyn LazyMap<'a>, qualifier: &Qualifier, name: &str) -> Found<'a> {
    let known = qualifier.hint.get() as usize;
    // The key of an entry that no name finds is empty.
    let is_known = known < map.len() && same_bytes(map.key(known).as_bytes(), name.as_bytes()) && !name.is_empty();
    let index = if is_known { Some(known) } else { map.index_of(name) };
    let Some(index) = index else {
        return Found::Missing(None);
    };
    if index != known {
        qualifier.hint.set(index as u32);
    }
    match map.get(ctx, index) {
        error @ (Value::Error(_) | Value::Halt) => Found::Fail(error),
        value => Found::Value(value),
    }
}

fn missing<'a>(ctx: &EvalContext<'a>, object: Value<'a>, key: Value<'a>) -> Value<'a> {
    let key = ctx.go_value(key);
    if ListView::of(object).is_some() {
        ctx.errorf(format_args!("index out of bounds: {key}"))
    } else {
        ctx.errorf(format_args!("no such key: {key}"))
    }
}

/// Selects from a map, list or message (cel-go `refQualify`). Other values have nothing to select.
fn lookup<'a>(ctx: &EvalContext<'a>, object: Value<'a>, key: Value<'a>) -> Found<'a> {
    if object.is_error_or_halt() {
        return Found::Fail(object);
    }
    if let Some(map) = MapView::of(object) {
        return match map.find(ctx, key) {
            // Since cel-go 0.33, its own maps have `FindStringKey` and `FindInt64Key`, which do not look at the value.
            Some(error @ Value::Error(_))
                if ctx.release() >= Release::V33
                    && matches!((map, key), (MapView::Entries(_), Value::String(_) | Value::Int(_))) =>
            {
                Found::Value(error)
            }
            Some(error @ (Value::Error(_) | Value::Halt)) => Found::Fail(error),
            Some(value) => Found::Value(value),
            None => Found::Missing(None),
        };
    }
    let Some(list) = ListView::of(object) else {
        let member = if let Value::Opaque(opaque) = object { object::select(ctx, opaque, key) } else { None };
        return match member {
            None => Found::Missing(None),
            Some(Member::Set(value)) => Found::Value(value),
            Some(Member::Unset(default)) => Found::Missing(Some(default)),
            Some(Member::Fail(error)) => Found::Fail(error),
        };
    };
    let index = match key {
        Value::Int(i) => Some(i),
        Value::Uint(u) => i64::try_from(u).ok(),
        Value::Double(d) => number::double_to_int_lossless(d),
        _ => {
            return Found::Fail(ctx.errorf(format_args!("unsupported index type '{}' in list", key.type_name())));
        }
    };
    let Some(index) = index else {
        return Found::Fail(ctx.errorf(format_args!("unsupported index value {} in list", ctx.go_value(key))));
    };
    match usize::try_from(index).ok().and_then(|index| list.get(index)) {
        // Upstream's typed lists accept only ints. The error counts as a value that was found.
        Some(_) if list.is_typed() && !matches!(key, Value::Int(_)) => {
            Found::Value(ctx.errorf(format_args!("unsupported index type: {}", key.go_type_name_in(ctx.release.get()))))
        }
        Some(value) => Found::Value(value),
        None => Found::Missing(None),
    }
}
