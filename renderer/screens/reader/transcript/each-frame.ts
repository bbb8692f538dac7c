const inputs = ['wheel', 'pointerdown', 'keydown']

/** Calls `step` now and in each frame, until it returns false, the user acts or `box` leaves the page. */
export function eachFrame(box: HTMLElement, step: () => boolean): void {
  const watching = new AbortController()
  const stop = (): void => watching.abort()
  for (const input of inputs)
    box.ownerDocument.addEventListener(input, stop, { capture: true, passive: true, signal: watching.signal })
  function run(): void {
    if (!watching.signal.aborted && box.isConnected && step()) requestAnimationFrame(run)
    else stop()
  }
  run()
}
