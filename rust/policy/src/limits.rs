//! The cost limits of evaluations (apiserver `pkg/apis/cel/config.go`).

/// The most that expressions may cost.
#[derive(Debug, Clone, Copy)]
pub(crate) struct CostLimits {
    /// One expression or variable (`PerCallLimit`). It is not above either budget.
    pub(crate) expression: u64,
    /// All match conditions of a policy or webhook (`RuntimeCELCostBudgetMatchConditions`).
    pub(crate) conditions: u64,
    /// The validations and messageExpressions of a policy together (`RuntimeCELCostBudget`). Its auditAnnotations have
    /// another budget of this size, and so has each mutation.
    pub(crate) budget: u64,
}

impl CostLimits {
    pub(crate) const UPSTREAM: CostLimits =
        CostLimits { expression: 1_000_000, conditions: 2_500_000, budget: 10_000_000 };

    /// Upstream's limits, each lowered to `most`.
    pub(crate) fn at_most(most: u64) -> CostLimits {
        let CostLimits { expression, conditions, budget } = CostLimits::UPSTREAM;
        CostLimits { expression: expression.min(most), conditions: conditions.min(most), budget: budget.min(most) }
    }
}
