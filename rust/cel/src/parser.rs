//! Parses a source text into an [`Ast`]. IDs, positions and errors are those of cel-go's parser (`parser/parser.go` and
//! `parser/helper.go`).
//!
//! Parsing has three steps: tokens ([`crate::lexer`]), a parse tree, and the AST with expanded macros.
//!
//! A syntax error has the position of cel-go's first error and a message of our own (`docs/reference/differences.md`). cel-go's
//! messages come from its parser generator, which also guesses further errors.

mod build;
mod grammar;
pub(crate) mod ids;
#[cfg(test)]
mod tests;
mod tree;

use crate::ast::{Ast, SourceInfo};
use crate::issues::{Issues, Location};
use crate::lexer::{self, LexicalError, TokenKind};
use crate::macros::{self, Macro};
use crate::release::Release;
use grammar::Stop;

/// The maximum number of syntax errors that are reported.
const MAX_SYNTAX_ERRORS: usize = 100;

/// Options of the parser.
#[derive(Clone, Copy)]
pub struct ParseOptions {
    /// The macros to expand.
    pub macros: &'static [Macro],
    /// Whether `a.?b`, `a[?b]`, `[?a]` and `{?k: v}` are allowed.
    pub optional_syntax: bool,
    /// Whether field names can be quoted, as in ``a.`b-c` ``.
    pub escaped_identifiers: bool,
    /// Whether to fill [`SourceInfo::macro_calls`].
    pub populate_macro_calls: bool,
    /// The maximum depth of an expression, counted as in cel-go.
    pub max_recursion_depth: u32,
    /// The maximum length of an expression, in code points.
    pub max_code_points: usize,
    /// The maximum number of IDs in an expression after macro expansion. cel-go has no such limit: each `optMap` in a
    /// chain doubles the expression, until memory runs out.
    pub max_ids: u32,
}

impl ParseOptions {
    /// The options of Kubernetes' CEL environments (`pkg/cel/environment/base.go` of the apiserver, with cel-go's
    /// defaults).
    pub const fn kubernetes() -> ParseOptions {
        ParseOptions {
            macros: macros::KUBERNETES,
            optional_syntax: true,
            escaped_identifiers: true,
            populate_macro_calls: false,
            max_recursion_depth: 250,
            max_code_points: 100_000,
            max_ids: 500_000,
        }
    }

    /// The same options with the defaults of a release of cel-go: 0.26 has no quoted field names.
    #[must_use]
    pub fn in_release(self, release: Release) -> ParseOptions {
        ParseOptions { escaped_identifiers: self.escaped_identifiers && release > Release::V26, ..self }
    }
}

impl Default for ParseOptions {
    fn default() -> Self {
        ParseOptions::kubernetes()
    }
}

/// Parses an expression.
pub fn parse(text: &str, options: &ParseOptions) -> Result<Ast, Issues> {
    if text.len() > options.max_code_points {
        let (size, limit) = (text.chars().count(), options.max_code_points);
        if size > limit {
            let message = format!("expression code point size exceeds limit: size: {size}, limit {limit}");
            return Err(Issues::unplaced(message));
        }
    }
    let mut issues = Issues::new(text);
    let source = source_info(text);
    let lexed = lexer::tokenize(text);
    let grammar::Outcome { tree, stop } = grammar::parse(&lexed.tokens, options.max_recursion_depth);
    let go_on = report(&mut issues, &source, &lexed.errors, stop.as_ref(), options);
    if !go_on {
        return Err(issues);
    }
    let Some(tree) = tree else { return Err(issues) };
    let mut builder = build::Builder::new(text, source, options, &tree.nodes, issues);
    let expr = builder.run(tree.root);
    let (source, issues) = builder.finish();
    match expr {
        Some(expr) if issues.is_empty() => Ok(Ast { expr, source }),
        _ => Err(issues),
    }
}

fn source_info(text: &str) -> SourceInfo {
    let mut line_offsets = Vec::new();
    let mut count = 0;
    for char in text.chars() {
        count += 1;
        if char == '\n' {
            line_offsets.push(count);
        }
    }
    // The last entry is one past the end of the text. For an empty text, cel-go adds a line break at 0.
    line_offsets.push(if text.is_empty() { 0 } else { count + 1 });
    SourceInfo { text: text.to_owned(), line_offsets, ..SourceInfo::default() }
}

/// Reports the errors of the lexer and the grammar by position. Returns false if cel-go stops after them.
fn report(
    issues: &mut Issues,
    source: &SourceInfo,
    lexical: &[LexicalError<'_>],
    stop: Option<&Stop>,
    options: &ParseOptions,
) -> bool {
    let end = match stop {
        // cel-go reads one more token when it gives up. It does not see lexical errors after that.
        Some(Stop::TooDeep { at }) => at.stop(),
        _ => u32::MAX,
    };
    let mut errors: Vec<(u32, String)> = lexical
        .iter()
        .filter(|error| error.start < end)
        .map(|error| (error.start, format!("token recognition error at: '{}'", error.skipped)))
        .collect();
    if let Some(Stop::Unexpected { found, wanted }) = stop {
        let shown = if found.kind == TokenKind::EndOfInput { "<EOF>" } else { found.text(&source.text) };
        let at = errors.partition_point(|error| error.0 < found.start);
        errors.insert(at, (found.start, format!("mismatched input '{shown}' expecting {wanted}")));
    }
    let too_many = errors.len() > MAX_SYNTAX_ERRORS;
    if too_many {
        errors.truncate(MAX_SYNTAX_ERRORS + 1);
        if let Some((_, message)) = errors.last_mut() {
            *message = format!("More than {MAX_SYNTAX_ERRORS} syntax errors");
        }
    }
    for (start, message) in errors {
        let location = match source.text.as_str() {
            // For an empty text, cel-go looks for the second line and finds none.
            "" => Location { line: 1, column: -1 },
            _ => Location::of_offset(source, start),
        };
        issues.report(0, location, format!("Syntax error: {message}"));
    }
    if too_many {
        return false;
    }
    if let Some(Stop::TooDeep { .. }) = stop {
        let message = format!("expression recursion limit exceeded: {}", options.max_recursion_depth);
        issues.report(0, Location::NONE, message);
        return false;
    }
    true
}
