/** Where `pattern` occurs in rendered content, code blocks included. */
function rangesOf(root: HTMLElement, pattern: RegExp): Range[] {
  const ranges: Range[] = []
  const texts = document.createTreeWalker(root, NodeFilter.SHOW_TEXT)
  for (let node = texts.nextNode(); node; node = texts.nextNode())
    for (const { 0: found, index } of node.textContent?.matchAll(pattern) ?? []) {
      const range = new Range()
      range.setStart(node, index)
      range.setEnd(node, index + found.length)
      ranges.push(range)
    }
  return ranges
}

/** The text to single out. `nth` is its occurrence, if that is known; otherwise all are marked. */
export interface Current {
  readonly text: string
  readonly nth: number | undefined
}

/** Highlights redaction markers without changing the DOM, and scrolls `root` to the current one. Returns the cleanup. */
export function markRedactions(root: HTMLElement, current: Current | undefined): (() => void) | undefined {
  if (!CSS.highlights) return undefined
  const mark = (): Range | undefined => {
    CSS.highlights.set('redaction', new Highlight(...rangesOf(root, /\[redacted[ a-z\d]*\]/gi)))
    const all = current ? rangesOf(root, new RegExp(current.text.replaceAll(/[\\^$.*+?()[\]{}|]/g, '\\$&'), 'g')) : []
    const chosen = current?.nth === undefined ? all : all.slice(current.nth, current.nth + 1)
    CSS.highlights.set('current-redaction', new Highlight(...chosen))
    return chosen[0]
  }
  const observer = new MutationObserver(mark)
  observer.observe(root, { subtree: true, childList: true, characterData: true })
  const first = mark()?.getBoundingClientRect()
  const box = root.getBoundingClientRect()
  if (first && (first.top < box.top || first.bottom > box.bottom)) root.scrollBy(0, first.top - box.top - box.height / 2)
  return () => {
    observer.disconnect()
    CSS.highlights.delete('redaction')
    CSS.highlights.delete('current-redaction')
  }
}
