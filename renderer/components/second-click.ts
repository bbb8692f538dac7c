/**
 * Drops the next click if it completes a double click. Call it from a click handler that closes or moves its own button,
 * since the second click would otherwise press whatever has taken the button's place.
 */
export function dropSecondClick(): void {
  function swallow(event: MouseEvent): void {
    if (event.detail < 2) return
    event.preventDefault()
    event.stopPropagation()
  }
  // The click that is being handled has passed this phase already.
  window.addEventListener('click', swallow, { capture: true, once: true })
}
