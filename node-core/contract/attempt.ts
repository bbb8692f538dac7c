/** Returns what `read` returns, or undefined if it throws. For input that may be missing or malformed, when the reason does not matter. */
export function attempt<T>(read: () => T): T | undefined {
  try {
    return read()
  } catch {
    return undefined
  }
}
