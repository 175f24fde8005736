//! Context-free grammars with loop variables, and their sentences. README.md has the notation.

use std::collections::BTreeMap;

/// The grammars by name. Each is about one part of CEL or of policies.
pub const GRAMMARS: [(&str, &str); 12] = [
    ("loops", include_str!("../grammars/loops.txt")),
    ("lists", include_str!("../grammars/lists.txt")),
    ("selections", include_str!("../grammars/selections.txt")),
    ("functions", include_str!("../grammars/functions.txt")),
    ("variables", include_str!("../grammars/variables.txt")),
    ("pairs", include_str!("../grammars/pairs.txt")),
    ("sections", include_str!("../grammars/sections.txt")),
    ("conditions", include_str!("../grammars/conditions.txt")),
    ("maps", include_str!("../grammars/maps.txt")),
    ("params", include_str!("../grammars/params.txt")),
    ("failures", include_str!("../grammars/failures.txt")),
    ("traversals", include_str!("../grammars/traversals.txt")),
];

/// The names of loop variables, the outermost first.
const VARIABLES: [&str; 6] = ["x", "y", "z", "u", "s", "t"];

#[derive(Debug, Clone, Copy, PartialEq)]
enum Symbol {
    Text(&'static str),
    Nonterminal(&'static str),
    /// `<new>`: declares a loop variable for the rest of the rule.
    NewVariable,
    /// `<var>`: any loop variable in scope.
    Variable,
}

#[derive(Debug, PartialEq)]
struct Rule {
    size: u32,
    symbols: Vec<Symbol>,
}

/// The rules of each nonterminal.
#[derive(Debug, Default)]
pub struct Grammar(BTreeMap<&'static str, Vec<Rule>>);

/// A symbol that is still to be expanded, with the number of loop variables in scope.
type Pending = (Symbol, usize);

impl Rule {
    fn parse(line: &'static str) -> Rule {
        let (size, mut rest) = line.split_once(' ').unwrap_or((line, ""));
        let mut symbols = Vec::new();
        while !rest.is_empty() {
            let name = rest.strip_prefix('<').and_then(|rest| rest.split_once('>'));
            let name = name.filter(|(name, _)| name.bytes().all(|byte| byte.is_ascii_lowercase()));
            let (symbol, after) = match name {
                Some(("new", after)) => (Symbol::NewVariable, after),
                Some(("var", after)) => (Symbol::Variable, after),
                Some((name, after)) => (Symbol::Nonterminal(name), after),
                None => {
                    let end = rest.match_indices('<').find(|(at, _)| *at > 0).map_or(rest.len(), |(at, _)| at);
                    (Symbol::Text(&rest[..end]), &rest[end..])
                }
            };
            symbols.push(symbol);
            rest = after;
        }
        Rule {
            size: size.parse().unwrap_or_else(|_| panic!("the rule {line:?} does not begin with its size")),
            symbols,
        }
    }

    /// Pushes the symbols so that the first one is on top.
    fn push(&self, mut scope: usize, stack: &mut Vec<Pending>) {
        let start = stack.len();
        for &symbol in &self.symbols {
            stack.push((symbol, scope));
            scope += usize::from(symbol == Symbol::NewVariable);
        }
        stack[start..].reverse();
    }
}

impl Grammar {
    /// The grammar with the rules of all these texts.
    pub fn parse(texts: impl IntoIterator<Item = &'static str>) -> Grammar {
        let mut grammar = Grammar::default();
        let mut nonterminal = "";
        for line in
            texts.into_iter().flat_map(str::lines).filter(|line| !line.is_empty() && !line.trim().starts_with('#'))
        {
            match line.strip_prefix("  ").map(Rule::parse) {
                Some(rule) => {
                    let rules = grammar.0.entry(nonterminal).or_default();
                    if !rules.contains(&rule) {
                        rules.push(rule);
                    }
                }
                None => nonterminal = line.trim_end_matches(':'),
            }
        }
        grammar
    }

    fn rules(&self, nonterminal: &str) -> &[Rule] {
        self.0.get(nonterminal).unwrap_or_else(|| panic!("<{nonterminal}> has no rules"))
    }

    /// Visits all sentences of a nonterminal whose rules have this size together.
    pub fn enumerate(&self, start: &'static str, size: u32, visit: &mut dyn FnMut(&str)) {
        self.expand(&mut vec![(Symbol::Nonterminal(start), 0)], size, &mut String::new(), visit);
    }

    /// Visits all ways to continue `text`. Leaves `stack` and `text` as they were.
    fn expand(&self, stack: &mut Vec<Pending>, size: u32, text: &mut String, visit: &mut dyn FnMut(&str)) {
        let Some((symbol, scope)) = stack.pop() else {
            return if size == 0 {
                visit(text)
            };
        };
        let (height, length) = (stack.len(), text.len());
        if let Symbol::Nonterminal(name) = symbol {
            for rule in self.rules(name).iter().filter(|rule| rule.size <= size) {
                rule.push(scope, stack);
                self.expand(stack, size - rule.size, text, visit);
                stack.truncate(height);
            }
        }
        for terminal in terminals(&symbol, scope) {
            text.push_str(terminal);
            self.expand(stack, size, text, visit);
            text.truncate(length);
        }
        stack.push((symbol, scope));
    }

    /// The sentence that a fuzzer's bytes choose, one for each choice. Without bytes or size left, it takes the smallest
    /// rule.
    pub fn choose(&self, start: &'static str, mut size: u32, choices: &mut impl Iterator<Item = u8>) -> String {
        let mut text = String::new();
        let mut stack = vec![(Symbol::Nonterminal(start), 0)];
        while let Some((symbol, scope)) = stack.pop() {
            let Symbol::Nonterminal(name) = symbol else {
                let terminals = terminals(&symbol, scope);
                let choice = if terminals.len() > 1 { choices.next().unwrap_or(0) } else { 0 };
                text.push_str(terminals.get(usize::from(choice) % terminals.len().max(1)).unwrap_or(&"object"));
                continue;
            };
            let rules = self.rules(name);
            let chosen = choices.next().map(|choice| &rules[usize::from(choice) % rules.len()]);
            let smallest = || rules.iter().min_by_key(|rule| rule.size).unwrap();
            let rule = chosen.filter(|_| size > 0).unwrap_or_else(smallest);
            size = size.saturating_sub(1);
            rule.push(scope, &mut stack);
        }
        text
    }
}

/// The texts that a symbol can stand for. A nonterminal has none.
fn terminals(symbol: &Symbol, scope: usize) -> &[&'static str] {
    match symbol {
        Symbol::Text(text) => std::slice::from_ref(text),
        Symbol::Nonterminal(_) => &[],
        Symbol::NewVariable => VARIABLES.get(scope..=scope).unwrap_or_default(),
        Symbol::Variable => &VARIABLES[..scope.min(VARIABLES.len())],
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_sentence_of_a_size_is_visited_once() {
        let grammar = Grammar::parse(["b:\n  0 <v> < 1\n  1 l.all(<new>, <b>)\nv:\n  0 <var>\n  1 o"]);
        let sentences = |size| {
            let mut all = Vec::new();
            grammar.enumerate("b", size, &mut |sentence| all.push(sentence.to_owned()));
            all
        };
        assert_eq!(sentences(0), [""; 0]);
        assert_eq!(sentences(1), ["o < 1", "l.all(x, x < 1)"]);
        assert_eq!(sentences(2), ["l.all(x, o < 1)", "l.all(x, l.all(y, x < 1))", "l.all(x, l.all(y, y < 1))"]);
        assert_eq!(grammar.choose("b", 9, &mut [1, 1, 0, 0, 1].into_iter()), "l.all(x, l.all(y, y < 1))");
    }
}
