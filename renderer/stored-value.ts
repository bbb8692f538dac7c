/** One value persisted between visits. Uses IndexedDB, the only storage that accepts non-extractable keys. */
export interface StoredValue<T> {
  load(): Promise<T | undefined>
  save(kept: T): Promise<void>
  clear(): Promise<void>
}

/** An in-memory implementation. */
export function storeInMemory<T>(): StoredValue<T> {
  let kept: T | undefined
  return {
    load: async () => kept,
    save: async (next) => {
      kept = next
    },
    clear: async () => {
      kept = undefined
    },
  }
}

/** Stores the value in object store `stored` of a dedicated database. */
export function storeInIndexedDb<T>(factory: IDBFactory, database: string, stored: string): StoredValue<T> {
  const open = async (): Promise<IDBDatabase> => {
    const request = factory.open(database, 1)
    request.onupgradeneeded = () => request.result.createObjectStore(stored)
    return await result(request)
  }
  const inStore = async <R>(mode: IDBTransactionMode, work: (store: IDBObjectStore) => IDBRequest<R>): Promise<R> => {
    const opened = await open()
    try {
      return await result(work(opened.transaction(stored, mode).objectStore(stored)))
    } finally {
      opened.close()
    }
  }
  return {
    // Safari returns null for a record that it cannot deserialize.
    load: async () => (await inStore<T | null | undefined>('readonly', (store) => store.get('current'))) ?? undefined,
    save: async (kept) => {
      await inStore('readwrite', (store) => store.put(kept, 'current'))
    },
    clear: async () => {
      await inStore('readwrite', (store) => store.delete('current'))
    },
  }
}

const result = <T>(request: IDBRequest<T>): Promise<T> =>
  new Promise((resolve, reject) => {
    request.onsuccess = () => resolve(request.result)
    request.onerror = () => reject(request.error)
  })
