/** Cleanup steps, run in reverse order. A failing step does not stop the others. */
export interface Closing {
  push(step: () => unknown): void
  close(): Promise<void>
}

/** @param onError called for each step that fails */
export function createClosing(onError: (error: unknown) => void): Closing {
  const steps: (() => unknown)[] = []
  return {
    push: (step) => void steps.push(step),
    async close() {
      for (const step of steps.splice(0).reverse()) {
        try {
          await step()
        } catch (error) {
          onError(error)
        }
      }
    },
  }
}
