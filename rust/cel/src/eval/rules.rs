//! What differs between releases of cel-go while an expression is evaluated. The evaluator is compiled for each set of
//! rules, so it has no checks for them.

/// Rules of evaluation.
pub(super) trait Rules {
    /// Whether to simulate the stack of cel-go's cost tracker. Otherwise each node is charged when it is evaluated.
    const TRACKED: bool = false;
    /// Whether to take shortcuts: invariants, fused steps of `all`, `exists`, `map` and `+`, and cached field paths. The
    /// tracker must see each node, so it allows none.
    const SHORTCUTS: bool = !Self::TRACKED;
    /// Whether evaluation stops at the first operand that is an error, and charges only the operands before it.
    /// Otherwise most calls evaluate all operands, and errors cost as much as other values.
    const STOPS_AT_ERRORS: bool = false;
    /// Whether a comprehension over an empty value has no iterations, although the value cannot be iterated over, as a
    /// string. Otherwise that is an error.
    const SKIPS_EMPTY_RANGES: bool = false;
    /// Whether a comparison with NaN is false. Otherwise it is an error.
    const ORDERS_NAN: bool = false;
    /// Whether an optional passes through its Go value when an attribute reads it ([`super::unwrap`]).
    const UNWRAPS_OPTIONALS: bool = false;
    /// Whether `or` and `orValue` return a value that is not an optional. Otherwise that is an error.
    const PASSES_NON_OPTIONALS: bool = false;
    /// Whether `startsWith` and `endsWith` are charged for the whole text. Otherwise they are for its affix.
    const CHARGES_WHOLE_TEXT: bool = false;
    /// Whether Kubernetes passes inputs as Go's maps and slices, whose types errors can name. Otherwise they are CEL values.
    const HAS_GO_INPUTS: bool = false;
}

/// cel-go 0.26. `TRACKED` is for programs whose cost depends on the tracker's stack (`plan::tracking`).
pub(super) struct V26<const TRACKED: bool>;

impl<const TRACKED: bool> Rules for V26<TRACKED> {
    const TRACKED: bool = TRACKED;
    const UNWRAPS_OPTIONALS: bool = true;
    const PASSES_NON_OPTIONALS: bool = true;
    const CHARGES_WHOLE_TEXT: bool = true;
    const HAS_GO_INPUTS: bool = true;
}

/// cel-go 0.29, with the same parameter.
pub(super) struct V29<const TRACKED: bool>;

impl<const TRACKED: bool> Rules for V29<TRACKED> {
    const TRACKED: bool = TRACKED;
}

/// cel-go 0.33. It has no such stack any more.
pub(super) struct V33<const SHORTCUTS: bool>;

impl<const SHORTCUTS: bool> Rules for V33<SHORTCUTS> {
    const SHORTCUTS: bool = SHORTCUTS;
    const STOPS_AT_ERRORS: bool = true;
    const SKIPS_EMPTY_RANGES: bool = true;
    const ORDERS_NAN: bool = true;
}
