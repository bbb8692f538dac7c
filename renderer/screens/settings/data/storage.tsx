import { useIntl } from 'react-intl'
import { useHost } from '../../../app/host-context.tsx'
import { useText } from '../../../app/language/language.tsx'
import { usePlaceText } from '../../../app/language/place-text.ts'
import { formatBytes } from '../../../components/format/bytes.ts'
import { Loading } from '../../../components/loading.tsx'
import { ErrorNotice } from '../../../components/notice.tsx'
import { Fact, Facts, HelpText, Page, PageSection } from '../../../components/parts.tsx'
import { useIsHostedUser } from '../../../queries/hosting.ts'
import { type StorageUse, useStorage } from '../../../queries/storage.ts'
import { DataFolder } from './data-folder.tsx'
import { ExportPart } from './export.tsx'
import { ReceivedPostsPart } from './received-posts.tsx'
import css from './storage.module.css'

/** In the order of the bar and the table. */
const kinds = ['log', 'blobs', 'library', 'search', 'staging'] as const

/** Disk usage, export and deletion. */
export function StorageSection() {
  const text = usePlaceText()
  const { data: use, error, isLoading, refetch } = useStorage()
  const command = useHost().offers('data.show') ? text('computer.quit') : 'vivim stop'
  return (
    <Page title={text('settings.storage')}>
      {use ? <DiskUsage use={use} /> : error ? <ErrorNotice error={error} again={() => void refetch()} /> : <Loading />}
      {/* The table would push these buttons away from under a finger. */}
      {!isLoading && (
        <>
          <ExportPart />
          <ReceivedPostsPart />
          <PageSection title={text('settings.delete')}>
            <HelpText>{text('settings.delete.all', { command })}</HelpText>
            <DataFolder />
          </PageSection>
        </>
      )}
    </Page>
  )
}

function DiskUsage({ use }: { use: StorageUse }) {
  const text = useText()
  const intl = useIntl()
  const isHosted = useIsHostedUser()
  return (
    <div className={css.use}>
      {/* Decorative: the table has the same data. */}
      <div className={css.bar} aria-hidden>
        {kinds.map((kind) => (
          <span key={kind} data-kind={kind} style={{ flexGrow: use[kind] }} />
        ))}
      </div>
      <table className={css.table}>
        <caption className="visually-hidden">{text('settings.storage.table')}</caption>
        <thead className="visually-hidden">
          <tr>
            <th scope="col">{text('settings.storage.kind')}</th>
            <th scope="col">{text('settings.storage.size')}</th>
          </tr>
        </thead>
        <tbody>
          {kinds.map((kind) => (
            <tr key={kind}>
              <th scope="row">
                <span className={css.swatch} data-kind={kind} aria-hidden />
                {text(`settings.storage.${kind}`)}
              </th>
              <td>{formatBytes(use[kind], intl)}</td>
            </tr>
          ))}
        </tbody>
        <tfoot>
          <tr>
            <th scope="row">{text('settings.storage.total')}</th>
            <td>{formatBytes(use.total, intl)}</td>
          </tr>
        </tfoot>
      </table>
      <Facts>
        {!isHosted && <Fact name={text('settings.storage.free')}>{formatBytes(use.free, intl)}</Fact>}
        <Fact name={text('settings.storage.quota')}>
          {use.quota === null
            ? text('settings.storage.quota.none')
            : text('settings.storage.quota.value', { quota: formatBytes(use.quota, intl), used: formatBytes(use.log, intl) })}
        </Fact>
      </Facts>
    </div>
  )
}
