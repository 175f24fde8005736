//! Slots: the values that predicates read, resolved at most once for each record and each list element.
//!
//! Slots with the same lifetime form a frame: one for the record, one for the param record, and one for each list that
//! is looped over. The frame of a list exists once for each of its elements.

use std::sync::atomic::{AtomicU32, Ordering};

use foldhash::HashMap;

use super::computation::{Argument, Computation, Function, FunctionKey};
use super::strings::StringRef;

/// Levels of frames: the record, three nested loops, the param record.
pub(super) const LEVELS: usize = 5;

/// The level of the param record.
pub(super) const PARAM_LEVEL: u8 = 4;

/// A slot as a predicate refers to it. Each has one level, so its index alone tells it from all others.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
pub(super) struct Slot {
    pub(super) index: u16,
    /// Selects the frame at run time: 0 is the record, 1 to 3 are the elements of the current loops.
    pub(super) level: u8,
}

/// The frame for a new slot.
#[derive(Debug, Clone, Copy)]
pub(super) enum Frame {
    Record,
    /// The frame of this slot.
    Of(Slot),
}

/// How the value of a slot is found.
#[derive(Debug)]
pub(super) enum SlotSource {
    /// A root of the record.
    Root(u32),
    /// The root of the param record.
    ParamRoot,
    /// An element of a list. The loop over the list sets it.
    Element {
        /// The slot beside the list that stores where the frames of its elements begin.
        frames: u16,
        /// Slots in the frame of one element.
        frame_len: u16,
    },
    /// A field of the value in another slot.
    Field(u16, StringRef, InlineCache),
    Computed(Box<Computation>),
    /// Not a value of the record: room for the result of a predicate, or for where the frames of elements begin.
    Cache,
}

impl SlotSource {
    /// Its memory.
    pub(super) fn bytes(&self) -> usize {
        let SlotSource::Computed(computation) = self else { return size_of::<SlotSource>() };
        let text = |argument: &Argument| if let Argument::String(text) = argument { text.len() } else { 0 };
        let arguments = size_of_val(&*computation.args) + computation.args.iter().map(text).sum::<usize>();
        size_of::<SlotSource>() + size_of::<Computation>() + arguments
    }
}

/// Where a field was found last. Threads share it.
///
/// In a value with a shape, that is the field's position in the shape, which never changes. Elsewhere it is a guess.
#[derive(Debug, Default)]
pub(super) struct InlineCache(AtomicU32);

/// Marks a position in a shape. The bits from 16 to 30 are the number of the shape.
const IN_SHAPE: u32 = 1 << 31;

impl InlineCache {
    #[inline]
    pub(super) fn position(&self) -> u32 {
        self.0.load(Ordering::Relaxed)
    }

    /// The position in this shape, if it is known.
    #[inline]
    pub(super) fn position_in_shape(&self, shape: u16) -> Option<u32> {
        let cached = self.position();
        (cached >> 16 == IN_SHAPE >> 16 | u32::from(shape)).then_some(cached & 0xffff)
    }

    pub(super) fn set(&self, shape: Option<u16>, position: u32) {
        let cached = match shape {
            None => position,
            Some(shape) if u32::from(shape) < IN_SHAPE >> 16 && position <= 0xffff => {
                IN_SHAPE | u32::from(shape) << 16 | position
            }
            Some(_) => return,
        };
        self.0.store(cached, Ordering::Relaxed);
    }
}

/// The identity of a loop's variable. Loops within each other have different levels, so their variables have different
/// slots even if they are over one list, and so has everything that is read from them.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
struct Binding {
    range: Slot,
    level: u8,
}

/// Identifies a slot while the table is built, so that each value has one slot.
#[derive(Debug, PartialEq, Eq, Hash)]
enum SlotKey {
    Root(u32),
    ParamRoot,
    Field(Slot, StringRef),
    Element(Binding),
    Computed(Box<(FunctionKey, Box<[Argument]>)>),
}

/// The frame of the record's slots.
const RECORD_FRAME: u16 = 0;
/// The frame of the param record's slots.
const PARAM_FRAME: u16 = 1;

/// Collects slots. [`SlotTable::finish`] gives them their final indexes, as the slots of a frame must be adjacent.
#[derive(Debug, Default)]
pub(super) struct SlotTable {
    /// Each with its frame.
    slots: Vec<(u16, SlotSource)>,
    indexes: HashMap<SlotKey, u16>,
    /// Frames of list elements. Their numbers begin after [`PARAM_FRAME`].
    element_frames: u16,
    volatile: u32,
}

/// All slots, ordered by frame.
#[derive(Debug)]
pub(super) struct SlotLayout {
    pub(super) sources: Box<[SlotSource]>,
    /// Slots of the record. They come first.
    pub(super) record_len: u16,
    /// Slots of the param record. They come second.
    pub(super) param_len: u16,
    /// Slots that are [volatile](Computation::volatile).
    pub(super) volatile: u32,
}

/// Maps indexes of a [`SlotTable`] to those of its [`SlotLayout`].
pub(super) struct FinalIndexes(Vec<u16>);

impl SlotTable {
    pub(super) fn root(&mut self, root: u32) -> Slot {
        let index = self.intern(SlotKey::Root(root), |_| (RECORD_FRAME, SlotSource::Root(root)));
        Slot { index, level: 0 }
    }

    pub(super) fn param_root(&mut self) -> Slot {
        let index = self.intern(SlotKey::ParamRoot, |_| (PARAM_FRAME, SlotSource::ParamRoot));
        Slot { index, level: PARAM_LEVEL }
    }

    pub(super) fn field(&mut self, parent: Slot, name: StringRef) -> Slot {
        let index = self.intern(SlotKey::Field(parent, name), |table| {
            (table.frame(parent.index), SlotSource::Field(parent.index, name, InlineCache::default()))
        });
        Slot { index, ..parent }
    }

    /// The element of a list in a loop at `level`.
    pub(super) fn element(&mut self, list: Slot, level: u8) -> Slot {
        let index = self.intern(SlotKey::Element(Binding { range: list, level }), |table| {
            let frames = table.cache(Frame::Of(list)).index;
            table.element_frames = table.element_frames.saturating_add(1);
            let frame = table.element_frames.saturating_add(PARAM_FRAME);
            (frame, SlotSource::Element { frames, frame_len: 0 })
        });
        Slot { index, level }
    }

    /// The result of a function. Without a frame, the slot is [volatile](Computation::volatile).
    pub(super) fn computed(&mut self, function: &Function, args: Box<[Argument]>, frame: Option<Frame>) -> Slot {
        let (number, level) = self.locate(frame.unwrap_or(Frame::Record));
        let index = self.intern(SlotKey::Computed(Box::new((function.key(), args.clone()))), |table| {
            let volatile = frame.is_none().then_some(table.volatile);
            table.volatile += u32::from(frame.is_none());
            (number, SlotSource::Computed(Box::new(Computation { function: function.clone(), args, volatile })))
        });
        Slot { index, level }
    }

    /// Whether a slot holds the result of a function.
    pub(super) fn is_computed(&self, slot: Slot) -> bool {
        matches!(self.slots.get(usize::from(slot.index)), Some((_, SlotSource::Computed(_))))
    }

    /// A new cache slot.
    pub(super) fn cache(&mut self, frame: Frame) -> Slot {
        let (number, level) = self.locate(frame);
        Slot { index: self.push(number, SlotSource::Cache), level }
    }

    /// The number and the level of a frame.
    fn locate(&self, frame: Frame) -> (u16, u8) {
        match frame {
            Frame::Record => (RECORD_FRAME, 0),
            Frame::Of(slot) => (self.frame(slot.index), slot.level),
        }
    }

    fn intern(&mut self, key: SlotKey, make: impl FnOnce(&mut SlotTable) -> (u16, SlotSource)) -> u16 {
        if let Some(&index) = self.indexes.get(&key) {
            return index;
        }
        let (frame, source) = make(self);
        let index = self.push(frame, source);
        self.indexes.insert(key, index);
        index
    }

    /// Indexes beyond `u16` all become `u16::MAX`. [`Self::finish`] rejects the table then.
    fn push(&mut self, frame: u16, source: SlotSource) -> u16 {
        self.slots.push((frame, source));
        u16::try_from(self.slots.len() - 1).unwrap_or(u16::MAX)
    }

    fn frame(&self, index: u16) -> u16 {
        self.slots.get(usize::from(index)).map_or(RECORD_FRAME, |(frame, _)| *frame)
    }

    /// `None` if there are too many slots.
    pub(super) fn finish(self) -> Option<(SlotLayout, FinalIndexes)> {
        u16::try_from(self.slots.len()).ok().filter(|&len| len < u16::MAX)?;
        let mut frame_lens = vec![0u16; usize::from(self.element_frames) + 2];
        for (frame, _) in &self.slots {
            *frame_lens.get_mut(usize::from(*frame))? += 1;
        }
        let mut slots: Vec<(usize, (u16, SlotSource))> = self.slots.into_iter().enumerate().collect();
        // The element itself becomes the first slot of its frame, as it was added first.
        slots.sort_by_key(|(index, (frame, _))| (*frame, *index));
        let mut indexes = FinalIndexes(vec![0; slots.len()]);
        for (new, (old, _)) in (0..).zip(&slots) {
            *indexes.0.get_mut(*old)? = new;
        }
        let with_final_indexes = |(frame, source)| match source {
            SlotSource::Field(parent, name, cache) => SlotSource::Field(indexes.index(parent), name, cache),
            SlotSource::Element { frames, .. } => SlotSource::Element {
                frames: indexes.index(frames),
                frame_len: frame_lens.get(usize::from(frame)).copied().unwrap_or_default(),
            },
            SlotSource::Computed(mut computation) => {
                for argument in &mut computation.args {
                    if let Argument::Slot(slot) = argument {
                        *slot = indexes.slot(*slot);
                    }
                }
                SlotSource::Computed(computation)
            }
            other => other,
        };
        let sources = slots.into_iter().map(|(_, slot)| with_final_indexes(slot)).collect();
        let [record_len, param_len] = *frame_lens.first_chunk()?;
        Some((SlotLayout { sources, record_len, param_len, volatile: self.volatile }, indexes))
    }
}

impl FinalIndexes {
    fn index(&self, index: u16) -> u16 {
        self.0.get(usize::from(index)).copied().unwrap_or_default()
    }

    pub(super) fn slot(&self, slot: Slot) -> Slot {
        Slot { index: self.index(slot.index), ..slot }
    }
}
