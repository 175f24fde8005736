//! The parts of the inputs that are read, as a tree for each root.

use std::collections::BTreeMap;

use super::MAX_STEPS;
use super::value::{AbstractValue, Place};

const NAME_BYTES_PER_STEP: usize = 128;

#[derive(Debug, Default)]
struct Node {
    whole: bool,
    emptiness: bool,
    entries: bool,
    fields: BTreeMap<Box<str>, Place>,
    elements: Option<Place>,
}

/// The roots come first.
#[derive(Debug)]
pub(super) struct Parts {
    nodes: Vec<Node>,
    roots: usize,
    steps: usize,
}

/// What is read of a value. Its type is always read, and so is the value of a scalar and the length of a list.
#[derive(Debug, Clone, Copy)]
pub struct Part<'r> {
    parts: &'r Parts,
    node: &'r Node,
}

impl<'r> Part<'r> {
    /// Whether everything in the value is read.
    pub fn is_whole(self) -> bool {
        self.node.whole
    }

    /// Whether it matters if a map has any entries.
    pub fn reads_emptiness(self) -> bool {
        self.node.emptiness
    }

    /// Whether a map is read as a whole, because its entries are not named.
    pub fn reads_entries(self) -> bool {
        self.node.entries
    }

    /// The entries of a map that are read by name, sorted.
    pub fn fields(self) -> impl ExactSizeIterator<Item = (&'r str, Part<'r>)> {
        self.node.fields.iter().map(move |(name, place)| (&**name, self.parts.part(*place)))
    }

    /// What is read of each element of a list.
    pub fn elements(self) -> Option<Part<'r>> {
        self.node.elements.map(|place| self.parts.part(place))
    }
}

impl Parts {
    pub(super) fn new(roots: u32) -> Parts {
        let roots = roots as usize;
        Parts { nodes: std::iter::repeat_with(Node::default).take(roots).collect(), roots, steps: 0 }
    }

    fn part(&self, place: Place) -> Part<'_> {
        static WHOLE: Node =
            Node { whole: true, emptiness: false, entries: false, fields: BTreeMap::new(), elements: None };
        Part { parts: self, node: self.nodes.get(place).unwrap_or(&WHOLE) }
    }

    pub(super) fn root(&self, root: u32) -> Part<'_> {
        self.part(if (root as usize) < self.roots { root as usize } else { Place::MAX })
    }

    pub(super) fn value_of_root(&self, root: u32) -> Option<AbstractValue> {
        ((root as usize) < self.roots).then(|| AbstractValue::at(vec![root as usize]))
    }

    pub(super) fn count_steps(&mut self, steps: usize) {
        self.steps = self.steps.saturating_add(steps);
    }

    pub(super) fn is_within_limit(&self) -> bool {
        self.steps <= MAX_STEPS
    }

    fn mark(&mut self, value: &AbstractValue, mark: impl Fn(&mut Node)) {
        self.count_steps(value.steps());
        value.places.iter().for_each(|&place| self.nodes.get_mut(place).into_iter().for_each(&mark));
    }

    /// The children of a value. `child` returns the place of one, or adds it at the place that it is given.
    fn children(&mut self, value: &AbstractValue, child: impl Fn(&mut Node, Place) -> Place) -> AbstractValue {
        self.count_steps(value.places.len() + value.steps());
        let mut places = Vec::with_capacity(value.places.len());
        for &parent in &value.places {
            let next = self.nodes.len();
            places.extend(self.nodes.get_mut(parent).map(|parent| child(parent, next)));
            if places.last() == Some(&next) {
                self.nodes.push(Node::default());
            }
        }
        AbstractValue::at(places).or(value.items.as_deref().cloned().unwrap_or_default())
    }

    /// A field of a value. If an expression made the map, the field can be any of its values.
    pub(super) fn field(&mut self, value: &AbstractValue, name: &str) -> AbstractValue {
        // Each place gets a copy of the name. After too many steps, the analysis gives up whatever this returns.
        self.count_steps(value.places.len().saturating_mul(name.len() / NAME_BYTES_PER_STEP));
        if !self.is_within_limit() {
            return AbstractValue::default();
        }
        self.children(value, |node, next| *node.fields.entry(name.into()).or_insert(next))
    }

    /// Any element or entry of a value. It makes the size of the value known, too.
    pub(super) fn element(&mut self, value: &AbstractValue) -> AbstractValue {
        self.mark(value, |node| node.entries = true);
        self.element_of_list(value)
    }

    fn element_of_list(&mut self, value: &AbstractValue) -> AbstractValue {
        self.children(value, |node, next| *node.elements.get_or_insert(next))
    }

    /// `key in container`. The container can be a map with this key or a list with this element.
    pub(super) fn read_membership(&mut self, container: &AbstractValue, key: &str) {
        self.field(container, key);
        let element = self.element_of_list(container);
        self.read_whole(&element);
    }

    pub(super) fn read_emptiness(&mut self, value: &AbstractValue) {
        self.mark(value, |node| node.emptiness = true);
    }

    pub(super) fn read_whole(&mut self, value: &AbstractValue) {
        self.mark(value, |node| node.whole = true);
        value.items.iter().for_each(|items| self.read_whole(items));
    }
}
