/** The assistants' memories and instructions, by assistant and project. */
import { Brain } from 'lucide-react'
import { Fragment } from 'react'
import { Link } from 'wouter'
import { memory } from '../../../node-core/contract/api/library/memory.ts'
import { useText } from '../../app/language/language.tsx'
import buttons from '../../components/button.module.css'
import { Empty } from '../../components/empty.tsx'
import { sourceName } from '../../components/format/source-name.ts'
import { Loading } from '../../components/loading.tsx'
import { ErrorNotice } from '../../components/notice.tsx'
import { useReaders } from '../../queries/agents.ts'
import { useItems, useRead } from '../../queries/api.ts'
import { FilesQuestion, FilesSetting } from './files.tsx'
import { MemoryItem } from './item.tsx'
import css from './memory.module.css'

export function Remembered() {
  const text = useText()
  const { data: items, error, refetch } = useItems(memory['memory.list'])
  const files = useRead(memory['memory.files'], {}, { fresh: true }).data
  const { readers = [] } = useReaders({ fresh: true })
  const isAsking = Boolean(files?.found.length)
  return (
    <>
      {files && isAsking && <FilesQuestion paths={files.found} />}
      <ErrorNotice error={error} again={() => void refetch()} />
      {!items && !error && <Loading />}
      {items?.length === 0 && !isAsking && (
        <Empty
          icon={Brain}
          title={text('memory.empty')}
          actions={
            <Link href="/import" className={`${buttons['button']} ${buttons['primary']}`}>
              {text('library.empty.import')}
            </Link>
          }
        >
          {text('memory.empty.more')}
        </Empty>
      )}
      {[...Map.groupBy(items ?? [], ({ source }) => source)].map(([source, own]) => (
        <section key={source} className={css.section}>
          <h2>{sourceName(source, text)}</h2>
          {[...Map.groupBy(own, ({ project }) => project?.id)].map(([id, some]) => (
            <Fragment key={id ?? ''}>
              {id && (
                <h3>
                  <Link href={`/projects/${id}`}>
                    <bdi>{some[0]?.project?.name ?? text('projects.unnamed')}</bdi>
                  </Link>
                </h3>
              )}
              <ul className={css.list}>
                {some.map((item) => (
                  <MemoryItem key={item.id} item={item} readers={readers} />
                ))}
              </ul>
            </Fragment>
          ))}
        </section>
      ))}
      {files && !isAsking && files.state !== 'unavailable' && <FilesSetting files={files} />}
    </>
  )
}
