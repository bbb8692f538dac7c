import { noteId } from '../../../node-core/contract/api/fields.ts'
import { imports } from '../../../node-core/contract/api/library/imports.ts'
import { notes } from '../../../node-core/contract/api/library/notes.ts'
import { ignoreErrors } from '../../../node-core/contract/errors.ts'
import { useUploads } from '../../app/uploads/uploads-context.tsx'
import { useWrite } from '../write.ts'
import { type ImportRun, isInProgress, sampleName, useImports } from './imports.ts'

export interface Sample {
  /** The sample's import, if present. */
  readonly run: ImportRun | undefined
  readonly busy: boolean
  add(): void
  remove(): void
  readonly error: unknown
}

/** Adds and removes the sample conversations. */
export function useSample(): Sample {
  const { runs } = useImports()
  const [uploads, { add }] = useUploads()
  // Without an import to undo, it adds the sample.
  const change = useWrite(async (call, run: ImportRun | undefined) => {
    const { sampleFiles, sampleNotes } = await import('../../../resources/sample/index.ts')
    if (!run) {
      const files = sampleFiles().map(({ path, content }) => ({ path, file: new File([content], path) }))
      return add([{ name: sampleName, folder: true, files, restores: true }])
    }
    for (const id of sampleNotes) await call(notes['notes.delete'], { note: noteId.parse(id) }).catch(ignoreErrors('not-found'))
    await call(imports['imports.undo'], { import: run.id })
  })
  const named = runs?.filter(({ name }) => name === sampleName)
  const run = named?.find(({ state }) => state === 'done')
  return {
    run,
    busy: change.isPending || uploads.some(({ name }) => name === sampleName) || (named?.some(isInProgress) ?? false),
    error: change.error,
    add: () => void change.run(undefined),
    remove: () => void change.run(run),
  }
}
