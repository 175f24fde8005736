//! Abstract values: the places in the inputs from which a value can come.

use crate::plan::{Qualifier, QualifierKind};

/// A part of an input: an index of [`Parts`](super::parts::Parts).
pub(super) type Place = usize;

const PLACES_PER_STEP: usize = 32;

/// The default comes from no place. An optional comes from where its value does.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub(super) struct AbstractValue {
    /// Sorted, without duplicates.
    pub(super) places: Vec<Place>,
    /// If an expression made the value: what its elements or map values can be.
    pub(super) items: Option<Box<AbstractValue>>,
    may_be_optional: bool,
}

impl AbstractValue {
    pub(super) fn at(mut places: Vec<Place>) -> AbstractValue {
        places.sort_unstable();
        places.dedup();
        AbstractValue { places, ..AbstractValue::default() }
    }

    /// A list or map that an expression makes.
    pub(super) fn containing(items: AbstractValue) -> AbstractValue {
        AbstractValue { items: Some(Box::new(items)), ..AbstractValue::default() }
    }

    /// A value that is one of both.
    pub(super) fn or(mut self, other: AbstractValue) -> AbstractValue {
        self.places.extend(other.places);
        // The stable sort merges two sorted runs in linear time.
        self.places.sort();
        self.places.dedup();
        let items = match (self.items, other.items) {
            (Some(ours), Some(theirs)) => Some(Box::new(ours.or(*theirs))),
            (ours, theirs) => ours.or(theirs),
        };
        AbstractValue { places: self.places, items, may_be_optional: self.may_be_optional || other.may_be_optional }
    }

    pub(super) fn perhaps_optional(self) -> AbstractValue {
        AbstractValue { may_be_optional: true, ..self }
    }

    /// The result of a selection that finds this value in `parent`. The last selection of `has()` gives a bool. But after an
    /// optional, cel-go gives the value itself, which a conditional passes on.
    pub(super) fn selected_by(self, qualifier: &Qualifier, parent: &AbstractValue) -> AbstractValue {
        match qualifier.kind {
            _ if qualifier.optional || parent.may_be_optional => self.perhaps_optional(),
            QualifierKind::Test(_) => AbstractValue::default(),
            _ => self,
        }
    }

    /// The steps that copying or merging it counts as. Those of ordinary values are part of their node's step.
    pub(super) fn steps(&self) -> usize {
        self.places.len() / PLACES_PER_STEP + self.items.as_ref().map_or(0, |items| items.steps())
    }

    /// The levels of lists and maps that expressions have made.
    pub(super) fn nesting(&self) -> u32 {
        self.items.as_ref().map_or(0, |items| items.nesting().saturating_add(1))
    }
}
