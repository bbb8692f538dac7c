import { useState } from 'react'
import { useLocation } from 'wouter'
import { imports } from '../../../node-core/contract/api/library/imports.ts'
import { isVivimError } from '../../../node-core/contract/errors.ts'
import { useText } from '../../app/language/language.tsx'
import { Button } from '../../components/button.tsx'
import { useShownError } from '../../components/errors.ts'
import { DropArea } from '../../components/forms/drop-area.tsx'
import { Notice } from '../../components/notice.tsx'
import type { ImportRun } from '../../queries/library/imports.ts'
import { useImports } from '../../queries/library/imports.ts'
import { useWrite } from '../../queries/write.ts'

/** Offers to bring back the deleted conversations that an import left out. If its files are gone, it asks for them again. */
export function LeftOut({ run, count }: { run: ImportRun; count: number }) {
  const text = useText()
  const [, go] = useLocation()
  const [isChoosing, setChoosing] = useState(false)
  const restore = useWrite(imports['imports.restore-deleted'], {
    done: ({ id }) => go(`/import/${id}`),
    failed: () => setChoosing(true),
  })
  // Choosing the files again is the remedy for every refusal.
  useShownError(!isVivimError(restore.error, 'unavailable') && restore.error)
  const isBack = useImports().runs?.some(
    (later) => later.started > run.started && later.name === run.name && later.state === 'done' && !later.deleted,
  )
  if (isBack) return null
  return (
    <Notice>
      <p>{text('library.deleted.left-out', { count })}</p>
      {isChoosing ? (
        <DropArea restores chosen={() => go('/import')} />
      ) : (
        <div>
          <Button
            aria-busy={restore.isPending}
            onClick={() => (run.restorable ? restore.run({ import: run.id }) : setChoosing(true))}
          >
            {text('library.deleted.restore', { count })}
          </Button>
        </div>
      )}
    </Notice>
  )
}
