/** Cleanup steps, run in reverse order. A failing step does not stop the others. */
export interface CleanupStack {
  push(step: () => unknown): void
  close(): Promise<void>
}

/** @param onError called for each step that fails */
export function createCleanupStack(onError: (error: unknown) => void): CleanupStack {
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
