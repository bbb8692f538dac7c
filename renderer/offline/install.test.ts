import { describe, expect, it, vi } from 'vitest'
import { takeOver } from '../worker/messages.ts'
import { createWorkerInstaller } from './install.ts'

/** The parts of the service worker API that the page uses. */
class Worker extends EventTarget {
  state = 'installing'
  told: unknown[] = []
  postMessage(message: unknown) {
    this.told.push(message)
  }
  installed() {
    this.state = 'installed'
    this.dispatchEvent(new Event('statechange'))
  }
}
class Registration extends EventTarget {
  waiting: Worker | null = null
  installing: Worker | null = null
  found(worker: Worker) {
    this.installing = worker
    this.dispatchEvent(new Event('updatefound'))
  }
}
function browser(controlled: boolean) {
  const registration = new Registration()
  const workers = Object.assign(new EventTarget(), {
    controller: controlled ? new Worker() : null,
    register: vi.fn(async () => registration),
    getRegistration: async () => registration,
  })
  return { registration, workers, container: workers as unknown as ServiceWorkerContainer }
}

describe('an update to the web app', () => {
  it('is offered to the user once downloaded, and activates when the user accepts', async () => {
    const { registration, workers, container } = browser(true)
    const reload = vi.fn()
    const install = createWorkerInstaller(container, reload)
    const activations: (() => void)[] = []
    install.onNewer((activate) => activations.push(activate))
    await install.begin()
    const worker = new Worker()
    registration.found(worker)
    expect(activations.length).toBe(0)
    worker.installed()
    expect(activations.length).toBe(1)
    expect(worker.told).toEqual([])
    activations[0]?.()
    expect(worker.told).toEqual([takeOver])
    expect(reload).not.toHaveBeenCalled()
    workers.dispatchEvent(new Event('controllerchange'))
    expect(reload).toHaveBeenCalledTimes(1)
  })

  it('is offered when it was downloaded during an earlier visit, even to a listener that registers late', async () => {
    const { registration, container } = browser(true)
    registration.waiting = new Worker()
    const install = createWorkerInstaller(container, () => {})
    await install.begin()
    const ready = vi.fn()
    install.onNewer(ready)
    expect(ready).toHaveBeenCalledTimes(1)
  })

  it('is not offered when the first service worker is installed', async () => {
    const { registration, container } = browser(false)
    const install = createWorkerInstaller(container, () => {})
    const ready = vi.fn()
    install.onNewer(ready)
    await install.begin()
    const worker = new Worker()
    registration.found(worker)
    worker.installed()
    expect(ready).not.toHaveBeenCalled()
  })

  it('is skipped without an error when the browser lacks or forbids service workers', async () => {
    await createWorkerInstaller(undefined, () => {}).begin()
    const { workers, container } = browser(true)
    workers.register.mockRejectedValue(new DOMException('no', 'SecurityError'))
    await createWorkerInstaller(container, () => {}).begin()
  })
})
