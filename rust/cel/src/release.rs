//! The releases of cel-go whose behaviour expressions can have.

/// A release of cel-go.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
#[non_exhaustive]
pub enum Release {
    /// 0.26, in Kubernetes 1.34 to 1.36.
    V26,
    /// 0.29, in Kubernetes 1.37.
    #[default]
    V29,
    /// 0.33, in Kubernetes 1.38.
    V33,
}
