/** Keeps the tail of a process's output for crash reports. */

/** Number of characters to keep. */
const maxLength = 16 * 1024

export interface Tail {
  add(text: string): void
  readonly text: string
}

export function createTail(): Tail {
  let kept = ''
  return {
    add(text) {
      kept = (kept + text).slice(-maxLength)
    },
    get text() {
      return kept
    },
  }
}
