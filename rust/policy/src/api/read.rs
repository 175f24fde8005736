//! Reads policies and bindings in any version of the API: finds the version, decodes the object, and applies the
//! defaults of that version. Webhooks are read without defaults.
//!
//! This follows `SimpleMetaFactory.Interpret` and the serializer's `Decode` of apimachinery, then the defaults of
//! Kubernetes' `pkg/apis/admissionregistration/{v1,v1beta1,v1alpha1}`. The conversions between these versions change
//! nothing. failurePolicy, matchPolicy and scope have few supported values; the API's validation refuses others, and so
//! does this module, with the same texts.

use serde::Serialize;

use super::decode::{Decode, Decoder, Fields, Mismatch, decode, decode_with_strict_errors, fields, values};
use super::json::Cursor;
use super::{MutatingAdmissionPolicy, ValidatingAdmissionPolicy, ValidatingAdmissionPolicyBinding, ValidatingWebhook};

const GROUP: &str = "admissionregistration.k8s.io";
const POLICY: &str = "ValidatingAdmissionPolicy";
const BINDING: &str = "ValidatingAdmissionPolicyBinding";
const MUTATING: &str = "MutatingAdmissionPolicy";
const MUTATING_BINDING: &str = "MutatingAdmissionPolicyBinding";

/// A version of the API.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Version {
    V1,
    V1Beta1,
    V1Alpha1,
}

impl Version {
    fn new(name: &str) -> Option<Version> {
        match name {
            "v1" => Some(Version::V1),
            "v1beta1" => Some(Version::V1Beta1),
            "v1alpha1" => Some(Version::V1Alpha1),
            _ => None,
        }
    }
}

/// Reads a policy, in version v1 if its JSON names none. Unknown fields are ignored, and the last of duplicate fields
/// wins.
pub fn policy(json: &[u8]) -> Result<ValidatingAdmissionPolicy, String> {
    let json = checked(json)?;
    Ok(object(&json, Identity::of(&json, Some(POLICY))?, false)?.0)
}

/// Reads a MutatingAdmissionPolicy, in the same way as [`policy`]. `None` if the JSON names another kind or none.
pub fn mutating_policy(json: &[u8]) -> Result<Option<MutatingAdmissionPolicy>, String> {
    let json = checked(json)?;
    let identity = Identity::of(&json, Some(POLICY))?;
    if identity.kind != MUTATING {
        return Ok(None);
    }
    Ok(Some(object(&json, identity, false)?.0))
}

/// Reads a binding of either kind of policy, in the same way as [`policy`].
pub fn binding(json: &[u8]) -> Result<ValidatingAdmissionPolicyBinding, String> {
    let json = checked(json)?;
    Ok(object(&json, Identity::of(&json, Some(BINDING))?, false)?.0)
}

/// Reads an entry of a v1 ValidatingWebhookConfiguration.
pub fn webhook(json: &[u8]) -> Result<ValidatingWebhook, String> {
    let json = Cursor::new(json)?;
    decode(json.clone()).map_err(|error| named("ValidatingWebhook", json, |Name { name }| name, &error))
}

/// An error with the kind of the object, and with its name if it has one.
fn named<T: Decode>(kind: &str, json: Cursor<'_>, name: impl FnOnce(T) -> String, error: &str) -> String {
    match decode::<T>(json).map(name) {
        Ok(name) if !name.is_empty() => format!("{kind} {}: {error}", celgate_k8s::gotext::quote(&name)),
        _ => format!("{kind}: {error}"),
    }
}

/// The result of [`show`].
#[derive(Serialize)]
struct Shown<T> {
    /// The parts of the object that this crate needs, in version v1 with its defaults.
    object: T,
    /// The errors of strict decoding: unknown and duplicate fields.
    strict: Vec<String>,
}

/// Reads a policy or binding, which must name its version and kind, and returns the object as JSON (docs/reference/abi.md,
/// "Objects").
pub fn show(json: &[u8]) -> Result<Vec<u8>, String> {
    let json = checked(json)?;
    let identity = Identity::of(&json, None)?;
    if identity.kind == BINDING || identity.kind == MUTATING_BINDING {
        let (object, strict) = object::<ValidatingAdmissionPolicyBinding>(&json, identity, true)?;
        return serde_json::to_vec(&Shown { object, strict }).map_err(|error| error.to_string());
    }
    let (object, strict) = object::<ValidatingAdmissionPolicy>(&json, identity, true)?;
    serde_json::to_vec(&Shown { object, strict }).map_err(|error| error.to_string())
}

/// Reads a part of an object.
#[cfg(test)]
pub(crate) fn part<T: Decode>(json: &str) -> Result<T, String> {
    decode(Cursor::new(json.as_bytes())?)
}

/// A policy or binding.
trait Object: Decode {
    /// The kinds that are read as this object. The first one is the object's own.
    const KINDS: &'static [&'static str];

    /// Applies the defaults that differ between versions.
    fn default_as(&mut self, version: Version);
}

impl Object for ValidatingAdmissionPolicy {
    const KINDS: &'static [&'static str] = &[POLICY];

    fn default_as(&mut self, _: Version) {}
}

impl Object for MutatingAdmissionPolicy {
    const KINDS: &'static [&'static str] = &[MUTATING];

    fn default_as(&mut self, _: Version) {}
}

impl Object for ValidatingAdmissionPolicyBinding {
    const KINDS: &'static [&'static str] = &[BINDING, MUTATING_BINDING];

    fn default_as(&mut self, version: Version) {
        if version == Version::V1Alpha1
            && let Some(param_ref) = &mut self.spec.param_ref
        {
            param_ref.parameter_not_found_action.get_or_insert_with(|| "Deny".to_owned());
        }
    }
}

/// Reads an object. Also returns the strict errors if `strict` is set.
fn object<T: Object>(json: &Cursor<'_>, identity: Identity, strict: bool) -> Result<(T, Vec<String>), String> {
    let Identity { version, kind } = identity;
    if !T::KINDS.contains(&&*kind) {
        return Err(format!("expected a {}, got a {kind}", T::KINDS.first().unwrap_or(&"")));
    }
    let (mut object, strict) = decode_with_strict_errors::<T>(json.clone(), strict)
        .map_err(|error| named(&kind, json.clone(), |Named { metadata }| metadata.name, &error))?;
    object.default_as(version);
    Ok((object, strict))
}

/// Checks that the text is JSON. The error is that of upstream, which first looks for version and kind.
fn checked(json: &[u8]) -> Result<Cursor<'_>, String> {
    Cursor::new(json).map_err(identity_error)
}

fn identity_error(error: String) -> String {
    format!("couldn't get version/kind; json parse error: {error}")
}

/// The version and kind that a JSON text names.
struct Identity {
    version: Version,
    kind: String,
}

impl Identity {
    /// Reads version and kind. With an assumed kind, both may be missing, as for an upstream decoder with a default.
    fn of(json: &Cursor<'_>, assumed: Option<&str>) -> Result<Identity, String> {
        let TypeMeta { api_version, mut kind } = decode::<TypeMeta>(json.clone()).map_err(identity_error)?;
        let (mut group, mut version) = group_version(&api_version)?;
        if let Some(assumed) = assumed {
            if kind.is_empty() {
                kind = assumed.to_owned();
            }
            if version.is_empty() && (group.is_empty() || group == GROUP) {
                (group, version) = (GROUP, "v1");
            }
        }
        let missing =
            |field: &str| format!("Object '{field}' is missing in '{}'", String::from_utf8_lossy(json.text()));
        if kind.is_empty() {
            return Err(missing("Kind"));
        }
        if version.is_empty() {
            return Err(missing("apiVersion"));
        }
        match Version::new(version) {
            Some(version) if group == GROUP && [POLICY, BINDING, MUTATING, MUTATING_BINDING].contains(&&*kind) => {
                Ok(Identity { version, kind })
            }
            _ => Err(format!(
                "no kind {} is registered for version {}",
                celgate_k8s::gotext::quote(&kind),
                celgate_k8s::gotext::quote(&api_version)
            )),
        }
    }
}

/// apimachinery's `schema.ParseGroupVersion`.
fn group_version(text: &str) -> Result<(&str, &str), String> {
    match text.split_once('/') {
        _ if text == "/" => Ok(("", "")),
        None => Ok(("", text)),
        Some((group, version)) if !version.contains('/') => Ok((group, version)),
        Some(_) => Err(format!("unexpected GroupVersion string: {text}")),
    }
}

/// Version and kind. Only their keys ignore upper and lower case, because upstream reads them with Go's own decoder.
#[derive(Default)]
struct TypeMeta {
    api_version: String,
    kind: String,
}

impl Fields for TypeMeta {
    const NAMES: &'static [&'static str] = &["apiVersion", "kind"];

    fn find(key: &str) -> Option<usize> {
        // Two letters outside ASCII that Go's case folding treats as ASCII letters.
        let folded = |letter: char| match letter {
            '\u{17f}' => 's',
            '\u{212a}' => 'k',
            _ => letter.to_ascii_lowercase(),
        };
        let is = |name: &str| name.chars().map(|letter| letter.to_ascii_lowercase()).eq(key.chars().map(folded));
        Self::NAMES.iter().position(|name| is(name))
    }

    fn decode_field(&mut self, name: &str, decoder: &mut Decoder<'_>) -> Result<(), Mismatch> {
        match name {
            "apiVersion" => self.api_version.decode(decoder),
            _ => self.kind.decode(decoder),
        }
    }
}

/// An object's name, for errors about the object.
#[derive(Default)]
struct Named {
    metadata: Name,
}

#[derive(Default)]
struct Name {
    name: String,
}

fields! {
    Named { "metadata" => metadata }
    Name { "name" => name }
}

values! { TypeMeta, Named, Name }

#[cfg(test)]
mod tests;
