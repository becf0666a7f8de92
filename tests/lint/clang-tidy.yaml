# The clang-tidy checks of `make lint`. Reasons for disabling checks:
# - insecureAPI.DeprecatedOrUnsafeBufferHandling demands memcpy_s, which glibc does not have
# - easily-swappable-parameters, narrowing-conversions, reserved-identifier: -Wconversion and style cover them
# - assignment-in-if-condition: `if (pipe2(..) != 0 || (pid = fork()) < 0)` keeps a call and its check together
# - valist.Uninitialized: false alarms of clang 14 for every va_start on this architecture
# - optin.performance.Padding: the members of the large structures are grouped by subject, not by size
Checks: >
  clang-diagnostic-*,clang-analyzer-*,bugprone-*,
  -clang-analyzer-security.insecureAPI.DeprecatedOrUnsafeBufferHandling,
  -bugprone-easily-swappable-parameters,-bugprone-narrowing-conversions,
  -bugprone-reserved-identifier,-bugprone-assignment-in-if-condition,-bugprone-macro-parentheses,
  -bugprone-implicit-widening-of-multiplication-result,-bugprone-branch-clone,
  -bugprone-signed-char-misuse,-clang-analyzer-valist.Uninitialized,
  -clang-analyzer-optin.performance.Padding
WarningsAsErrors: '*'
# The product's headers are checked where they are included.
HeaderFilterRegex: '(^|/)(include/(qd_|libcman)|qdiskd/|mkqdisk/|cman-shim/)'
