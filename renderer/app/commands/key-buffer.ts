/**
 * Buffers keystrokes until the palette's input has focus, so none are lost or trigger shortcuts. State is global because
 * there is one palette.
 */
export interface BufferedKeys {
  readonly words: string
  /** Whether Enter followed the text. */
  readonly enter: boolean
}

let words = ''
let enter = false
let end: (() => void) | undefined

/** Starts buffering. Escape or the palette shortcut cancels and calls `giveUp`. */
export function bufferKeys(giveUp: () => void): void {
  if (end) return
  const press = (event: KeyboardEvent) => {
    // IME composition belongs to the field where it started.
    if (event.isComposing) return
    event.stopImmediatePropagation()
    const written = [...event.key].length === 1 ? event.key : undefined
    const command = (event.ctrlKey || event.metaKey || event.altKey) && !event.getModifierState('AltGraph')
    const again = command && event.key.toLowerCase() === 'k'
    if (command && !again) return
    event.preventDefault()
    if (event.key === 'Escape' || again) {
      clearKeyBuffer()
      giveUp()
    } else if (event.key === 'Backspace') {
      words = withoutLast(words)
      enter = false
    } else if (event.key === 'Enter') {
      // With no text, Enter would select an item the user has not seen.
      enter = words.trim() !== ''
    } else if (written !== undefined) {
      words += written
      enter = false
    }
  }
  window.addEventListener('keydown', press, true)
  end = () => window.removeEventListener('keydown', press, true)
}

/** Stops buffering and returns the input. */
export function takeBufferedKeys(): BufferedKeys {
  const taken = { words, enter }
  clearKeyBuffer()
  return taken
}

/** Stops buffering and discards the input. */
export function clearKeyBuffer(): void {
  end?.()
  end = undefined
  words = ''
  enter = false
}

/** Removes the last grapheme cluster. */
function withoutLast(text: string): string {
  const last = [...new Intl.Segmenter(undefined, { granularity: 'grapheme' }).segment(text)].at(-1)
  return last ? text.slice(0, last.index) : ''
}
