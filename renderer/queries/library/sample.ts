import { useState } from 'react'
import { noteId } from '../../../node-core/contract/api/fields.ts'
import { notes } from '../../../node-core/contract/api/library/notes.ts'
import { isVivimError } from '../../../node-core/contract/errors.ts'
import { useClient } from '../../app/client-context.tsx'
import { useUploads } from '../../app/uploads/uploads-context.tsx'
import { type ImportRun, isInProgress, sampleName, useImports, useUndoImport } from './imports.ts'

export interface Sample {
  /** The sample's import, if present. */
  readonly run: ImportRun | undefined
  readonly busy: boolean
  add(): Promise<void>
  remove(): Promise<void>
  readonly error: unknown
}

/** Adds and removes the sample conversations. */
export function useSample(): Sample {
  const { call } = useClient()
  const { runs } = useImports()
  const [uploads, { add }] = useUploads()
  const undo = useUndoImport()
  const [loading, setLoading] = useState(false)
  const named = runs?.filter(({ name }) => name === sampleName)
  const run = named?.find(({ state }) => state === 'done')
  return {
    run,
    busy: loading || undo.isPending || uploads.some(({ name }) => name === sampleName) || (named?.some(isInProgress) ?? false),
    error: undo.error,
    async add() {
      setLoading(true)
      try {
        const { sampleFiles } = await import('../../../resources/sample/index.ts')
        const files = sampleFiles().map(({ path, content }) => ({ path, file: new File([content], path) }))
        add([{ name: sampleName, folder: true, files, restores: true }])
      } finally {
        setLoading(false)
      }
    },
    async remove() {
      if (!run) return
      setLoading(true)
      try {
        const { sampleNotes } = await import('../../../resources/sample/index.ts')
        for (const id of sampleNotes) await call(notes['notes.delete'], { note: noteId.parse(id) }).catch(unlessGone)
        await undo.mutateAsync({ import: run.id }).catch(() => {})
      } finally {
        setLoading(false)
      }
    },
  }
}

/** Ignores API errors: the note may already be deleted, and other failures surface in the undo that follows. */
function unlessGone(error: unknown): void {
  if (!isVivimError(error)) throw error
}
