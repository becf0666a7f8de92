# The clang-tidy checks of `make lint`. Reasons for disabling checks:
# - insecureAPI.DeprecatedOrUnsafeBufferHandling demands memcpy_s, which glibc does not have
# - easily-swappable-parameters, narrowing-conversions, reserved-identifier: -Wconversion and style cover them
# - assignment-in-if-condition: `if (pipe2(..) != 0 || (pid = fork()) < 0)` keeps a call and its check together
# - inc-dec-in-conditions: `&&` and `||` order their operands
# - invalid-enum-default-initialization, multi-level-implicit-pointer-conversion, casting-through-void:
#   `= { 0 }` and `void *` are the idioms of C
# - unchecked-string-to-number-conversion: sscanf() reads only what the kernel or our own programs have written
# - security.VAList: false alarms for every va_start of C23
# - security.ArrayBound: the analyzer does not know the range of a node ID, or the result of strcspn()
# - core.FixedAddressDereference, optin.core.EnumCastOutOfRange: false alarms for MAP_FAILED, and for codes
#   that are checked after the cast
# - optin.performance.Padding: the members of the large structures are grouped by subject, not by size
Checks: >
  clang-diagnostic-*,clang-analyzer-*,bugprone-*,
  -clang-analyzer-security.insecureAPI.DeprecatedOrUnsafeBufferHandling,
  -bugprone-easily-swappable-parameters,-bugprone-narrowing-conversions,
  -bugprone-reserved-identifier,-bugprone-assignment-in-if-condition,-bugprone-macro-parentheses,
  -bugprone-implicit-widening-of-multiplication-result,-bugprone-branch-clone,
  -bugprone-signed-char-misuse,-bugprone-inc-dec-in-conditions,
  -bugprone-invalid-enum-default-initialization,-bugprone-multi-level-implicit-pointer-conversion,
  -bugprone-casting-through-void,-bugprone-unchecked-string-to-number-conversion,
  -clang-analyzer-security.VAList,-clang-analyzer-security.ArrayBound,
  -clang-analyzer-core.FixedAddressDereference,-clang-analyzer-optin.core.EnumCastOutOfRange,
  -clang-analyzer-optin.performance.Padding
WarningsAsErrors: '*'
# The product's headers are checked where they are included.
HeaderFilterRegex: '(^|/)(include/(qd_|libcman)|qdiskd/|mkqdisk/|cman-shim/)'
