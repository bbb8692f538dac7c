/**
 * Copies text and returns whether it worked. Falls back to copying a selection if the Clipboard API is denied or missing, as
 * on plain HTTP.
 */
export async function copyText(words: string): Promise<boolean> {
  try {
    await navigator.clipboard.writeText(words)
    return true
  } catch {
    return copySelected(words)
  }
}

function copySelected(words: string): boolean {
  const { activeElement } = document
  const holder = document.createElement('textarea')
  holder.value = words
  holder.className = 'visually-hidden'
  // Insert next to the focused element: content outside an open dialog cannot be selected.
  const place = activeElement?.parentElement ?? document.body
  place.append(holder)
  holder.select()
  const done = document.execCommand('copy')
  holder.remove()
  if (activeElement instanceof HTMLElement) activeElement.focus({ preventScroll: true })
  return done
}
