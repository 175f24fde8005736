//! Formats values as Go's `fmt` does, for error messages and conversions to string.

use std::fmt::{self, Write};

use crate::context::EvalContext;
use crate::release::Release;
use crate::time;
use crate::time::location::{LOCAL, Location};
use crate::time::zone::ZoneOffset;
use crate::value::{ListView, MapView, Timestamp, Value};

/// The maximum depth of nested values that are printed.
const MAX_DEPTH: u32 = 32;

/// Prints a value as Go's `%v` prints upstream's value, on a machine in the time zone UTC.
pub struct GoValue<'a>(pub Value<'a>);

impl fmt::Display for GoValue<'_> {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        write_value(out, Style { local: &|_| None, step: &|| true, release: Release::default() }, self.0, 0)
    }
}

/// Prints a value as Go's `%v` prints upstream's value, in the time zones of an evaluation.
pub(crate) struct GoValueIn<'e, 'a> {
    pub(crate) ctx: &'e EvalContext<'a>,
    pub(crate) value: Value<'a>,
}

impl fmt::Display for GoValueIn<'_, '_> {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        // If the time zone must be asked for, the evaluation stops and this text is discarded.
        let local = |time: Timestamp| self.ctx.in_zone(LOCAL, time.seconds).ok();
        let step = || self.ctx.step(1);
        write_value(out, Style { local: &local, step: &step, release: self.ctx.release() }, self.value, 0)
    }
}

/// Looks up the offset of the machine's time zone at a time. `None` means UTC.
type Local<'l, 'a> = &'l dyn Fn(Timestamp) -> Option<ZoneOffset<'a>>;

/// What texts depend on besides the value.
#[derive(Clone, Copy)]
struct Style<'l, 'a> {
    local: Local<'l, 'a>,
    /// Counts a value. False if there are too many.
    step: &'l dyn Fn() -> bool,
    release: Release,
}

fn write_value(out: &mut dyn Write, style: Style<'_, '_>, value: Value<'_>, depth: u32) -> fmt::Result {
    if depth > MAX_DEPTH || !(style.step)() {
        return out.write_str("...");
    }
    match value {
        // In Go, `structpb.NullValue` is a number.
        Value::Null => out.write_char('0'),
        Value::Bool(b) => write!(out, "{b}"),
        Value::Int(i) => write!(out, "{i}"),
        Value::Uint(u) => write!(out, "{u}"),
        Value::Double(d) => write_double(out, d),
        Value::String(text) => out.write_str(text),
        Value::Bytes(bytes) => {
            out.write_char('[')?;
            for (i, byte) in bytes.iter().enumerate() {
                write!(out, "{}{byte}", if i == 0 { "" } else { " " })?;
            }
            out.write_char(']')
        }
        Value::Duration(duration) => time::duration::write_go(out, duration.nanos),
        Value::Timestamp(timestamp) => write_time(out, style.local, timestamp),
        Value::Type(name) => out.write_str(type_text(name, style.release)),
        Value::Optional(None) => out.write_str("optional.none()"),
        Value::Optional(Some(inner)) => {
            out.write_str("optional(")?;
            write_value(out, style, *inner, depth + 1)?;
            out.write_char(')')
        }
        Value::Error(error) => out.write_str(error.message),
        Value::Opaque(opaque) => out.write_str(opaque.ty.name),
        Value::Lazy(map) => out.write_str(map.type_name()),
        Value::Halt => Ok(()),
        Value::Accumulator => out.write_str("[]"),
        Value::List(_) | Value::Constants(_) | Value::Concat(_) | Value::Map(_) | Value::Record(_) => {
            write_container(out, style, value, depth)
        }
    }
}

/// The name of a run-time type as Go's `%v` prints it. Lists, maps and optionals have parameters.
pub(crate) fn type_text(name: &str, release: Release) -> &str {
    match name {
        "list" => "list(dyn)",
        "map" => "map(dyn, dyn)",
        "optional_type" if release > Release::V26 => "optional_type(dyn)",
        _ => name,
    }
}

fn write_container(out: &mut dyn Write, style: Style<'_, '_>, value: Value<'_>, depth: u32) -> fmt::Result {
    if let Some(list) = ListView::of(value) {
        out.write_char('[')?;
        for (i, element) in list.iter().enumerate() {
            out.write_str(if i == 0 { "" } else { ", " })?;
            write_value(out, style, element, depth + 1)?;
        }
        return out.write_char(']');
    }
    out.write_char('{')?;
    let mut first = true;
    let mut put = |out: &mut dyn Write, key: Value<'_>, value: Value<'_>| {
        out.write_str(if std::mem::take(&mut first) { "" } else { ", " })?;
        write_value(out, style, key, depth + 1)?;
        out.write_str(": ")?;
        write_value(out, style, value, depth + 1)
    };
    match MapView::of(value) {
        Some(MapView::Entries(map)) => {
            for (key, value) in map.entries {
                put(out, *key, *value)?;
            }
        }
        Some(MapView::Record(record)) => {
            for (key, value) in (0..record.stored_len()).filter_map(|i| record.entry(i)) {
                put(out, Value::String(key), value)?;
            }
        }
        Some(MapView::Lazy(_)) | None => {}
    }
    out.write_char('}')
}

/// Prints a time as Go's `time.Time.String`.
fn write_time(out: &mut dyn Write, local: Local<'_, '_>, timestamp: Timestamp) -> fmt::Result {
    let location = timestamp.location();
    let east = location.east();
    time::write_civil(out, timestamp, east, ' ')?;
    let (sign, hours, minutes) = time::clock_of(east);
    write!(out, " {sign}{hours:02}{minutes:02} ")?;
    let abbreviation = match location {
        Location::Utc => "UTC",
        Location::Parsed(_) => match local(timestamp) {
            Some(zone) if zone.east == east => zone.abbreviation,
            None if east == 0 => "UTC",
            _ => "",
        },
        Location::Fixed(_) => "",
    };
    if abbreviation.is_empty() { write!(out, "{sign}{hours:02}{minutes:02}") } else { out.write_str(abbreviation) }
}

/// Prints a double as Go's `%g`: with the fewest digits, and with an exponent below 1e-4 and from 1e6.
pub fn write_double(out: &mut dyn Write, d: f64) -> fmt::Result {
    if d.is_nan() {
        return out.write_str("NaN");
    }
    if d.is_infinite() {
        return out.write_str(if d > 0.0 { "+Inf" } else { "-Inf" });
    }
    if d == 0.0 {
        return out.write_str(if d.is_sign_negative() { "-0" } else { "0" });
    }
    let shortest = shortest(d)?;
    let (mantissa, exponent) = shortest.as_str().split_once('e').unwrap_or_default();
    let exponent: i32 = exponent.parse().unwrap_or(0);
    // For the shortest representation, Go decides with a precision of 6.
    if (-4..6).contains(&exponent) {
        return write_fixed(out, mantissa, exponent);
    }
    let sign = if exponent < 0 { '-' } else { '+' };
    write!(out, "{mantissa}e{sign}{:02}", exponent.unsigned_abs())
}

/// The shortest digits that identify `d`, as `d.ddde<exponent>`. If two texts are equally short and equally near, Go
/// takes the even one and Rust the greater one.
fn shortest(d: f64) -> Result<Text, fmt::Error> {
    let mut shortest = Text { bytes: [0; 32], len: 0 };
    write!(shortest, "{d:e}")?;
    let mantissa = shortest.as_str().split_once('e').map_or("", |(mantissa, _)| mantissa);
    let digits = mantissa.bytes().filter(u8::is_ascii_digit).count();
    // With fewer digits, no two texts are equally near.
    if digits >= 15 && mantissa.bytes().last().is_some_and(|digit| digit % 2 == 1) {
        // With a given number of digits, Rust rounds half to even, too.
        let mut even = Text { bytes: [0; 32], len: 0 };
        write!(even, "{d:.*e}", digits - 1)?;
        if even.as_str().parse::<f64>() == Ok(d) {
            return Ok(even);
        }
    }
    Ok(shortest)
}

/// Writes the digits without an exponent. `mantissa` has an optional sign and a point after its first digit.
fn write_fixed(out: &mut dyn Write, mantissa: &str, exponent: i32) -> fmt::Result {
    let (sign, mantissa) = mantissa.strip_prefix('-').map_or(("", mantissa), |mantissa| ("-", mantissa));
    let (first, rest) = mantissa.split_once('.').unwrap_or((mantissa, ""));
    let places = exponent.unsigned_abs() as usize;
    if exponent < 0 {
        return write!(out, "{sign}0.{:0<width$}{first}{rest}", "", width = places - 1);
    }
    match rest.split_at_checked(places) {
        Some((whole, "")) => write!(out, "{sign}{first}{whole}"),
        Some((whole, fraction)) => write!(out, "{sign}{first}{whole}.{fraction}"),
        None => write!(out, "{sign}{first}{rest:0<places$}"),
    }
}

/// A short text without heap allocation. A double has at most 17 digits, a sign, a point and an exponent.
struct Text {
    bytes: [u8; 32],
    len: usize,
}

impl Text {
    fn as_str(&self) -> &str {
        self.bytes.get(..self.len).and_then(|bytes| std::str::from_utf8(bytes).ok()).unwrap_or_default()
    }
}

impl Write for Text {
    fn write_str(&mut self, text: &str) -> fmt::Result {
        let end = self.len + text.len();
        self.bytes.get_mut(self.len..end).ok_or(fmt::Error)?.copy_from_slice(text.as_bytes());
        self.len = end;
        Ok(())
    }
}
