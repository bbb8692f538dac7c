/** Whether `text` is a JSON object, array or string. */
export function isJson(text: string): boolean {
  try {
    return /^\s*[[{"]/.test(text) && JSON.parse(text) !== undefined
  } catch {
    return false
  }
}
