/** A ref callback that highlights redaction markers in rendered content, code blocks included, without changing the DOM. */
export function markRedactions(root: HTMLElement): (() => void) | undefined {
  if (!CSS.highlights) return undefined
  const mark = (): void => {
    const highlight = new Highlight()
    const texts = document.createTreeWalker(root, NodeFilter.SHOW_TEXT)
    for (let node = texts.nextNode(); node; node = texts.nextNode())
      for (const { 0: marker, index } of node.textContent?.matchAll(/\[redacted[ a-z\d]*\]/g) ?? [])
        highlight.add(
          new StaticRange({ startContainer: node, startOffset: index, endContainer: node, endOffset: index + marker.length }),
        )
    CSS.highlights.set('redaction', highlight)
  }
  const observer = new MutationObserver(mark)
  observer.observe(root, { subtree: true, childList: true, characterData: true })
  mark()
  return () => {
    observer.disconnect()
    CSS.highlights.delete('redaction')
  }
}
