import { useState } from 'react'
import { useLocation } from 'wouter'
import { imports } from '../../../node-core/contract/api/library/imports.ts'
import { useText } from '../../app/language/language.tsx'
import { Button } from '../../components/button.tsx'
import { DropArea } from '../../components/forms/drop-area.tsx'
import { Notice } from '../../components/notice.tsx'
import { useWrite } from '../../queries/api.ts'
import { type ImportRun, useImportsChanged } from '../../queries/library/imports.ts'

/** Offers to bring back the deleted conversations that an import left out. If its files are gone, it asks for them again. */
export function LeftOut({ run, count }: { run: ImportRun; count: number }) {
  const text = useText()
  const [, go] = useLocation()
  const [isChoosing, setChoosing] = useState(false)
  const restore = useWrite(imports['imports.restore-deleted'], {
    onSuccess: ({ id }) => go(`/import/${id}`),
    onError: () => setChoosing(true),
    onSettled: useImportsChanged(),
  })
  return (
    <Notice>
      <p>{text('library.deleted.left-out', { count })}</p>
      {isChoosing ? (
        <DropArea restores chosen={() => go('/import')} />
      ) : (
        <div>
          <Button
            disabled={restore.isPending}
            onClick={() => (run.restorable ? restore.mutate({ import: run.id }) : setChoosing(true))}
          >
            {text('library.deleted.restore', { count })}
          </Button>
        </div>
      )}
    </Notice>
  )
}
