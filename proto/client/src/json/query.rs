//! A page of videos, filtered and sorted.
//!
//! A page token is `SKIP.TOKEN`: the token of a page of the server, and how many of its videos were listed. Sorting needs the
//! whole library, so the token of a sorted list has a number only.

use serde_json::Value;
use vs_core::{
    error::{ErrorCode, Failure},
    limit::PAGE_ITEMS_MAX,
};
use vs_wire::v1;

use super::{
    filter::{Filter, Sort},
    video::VideoRow,
};

type Listed = Result<v1::ListVideosResponse, Failure>;

#[derive(Debug)]
pub struct Query {
    pub filter: Filter,
    pub sort: Option<Sort>,
    pub limit: usize,
    pub from: PageToken,
}

/// Where a page starts.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct PageToken {
    skip: usize,
    token: String,
}

#[derive(Debug)]
pub struct VideoPage {
    pub items: Vec<Value>,
    pub next: Option<PageToken>,
    pub age_ms: Option<u64>,
}

impl Query {
    /// Reads a page with `list`, which calls `ListVideos`.
    pub async fn fetch<F: Future<Output = Listed>>(
        &self,
        list: impl Fn(v1::ListVideosRequest) -> F,
    ) -> Result<VideoPage, Failure> {
        match &self.sort {
            Some(sort) => self.read_sorted(sort, list).await,
            None => self.read_in_order(list).await,
        }
    }

    async fn read_sorted<F: Future<Output = Listed>>(
        &self,
        sort: &Sort,
        list: impl Fn(v1::ListVideosRequest) -> F,
    ) -> Result<VideoPage, Failure> {
        let (mut items, mut token, mut age_ms) = (Vec::new(), String::new(), None);
        let end = self.from.skip.saturating_add(self.limit);
        loop {
            let page = list(self.filter.request(PAGE_ITEMS_MAX, token)).await?;
            age_ms = age_ms.max(page.age_ms);
            items.extend(self.matching(&page.items).map(|(_, item)| item));
            // memory follows the page that is asked for, not the library
            if items.len() / 2 > end {
                sort.apply(&mut items);
                items.truncate(end + 1);
            }
            token = page.next_page_token;
            if token.is_empty() {
                break;
            }
        }
        sort.apply(&mut items);
        let next = (items.len() > end).then(|| PageToken { skip: end, token: String::new() });
        let items = items.into_iter().skip(self.from.skip).take(self.limit).collect();
        Ok(VideoPage { items, next, age_ms })
    }

    async fn read_in_order<F: Future<Output = Listed>>(
        &self,
        list: impl Fn(v1::ListVideosRequest) -> F,
    ) -> Result<VideoPage, Failure> {
        let (mut items, mut at, mut age_ms) = (Vec::new(), self.from.clone(), None);
        // the first page is usually enough
        let mut limit = u32::try_from(self.limit.saturating_add(at.skip).saturating_add(1)).ok();
        loop {
            let page =
                list(self.filter.request(
                    limit.take().unwrap_or(u32::MAX).min(PAGE_ITEMS_MAX),
                    at.token.clone(),
                ))
                .await?;
            age_ms = age_ms.max(page.age_ms);
            for (no, item) in self.matching(&page.items).filter(|(no, _)| *no >= at.skip) {
                if items.len() == self.limit {
                    let next = Some(PageToken { skip: no, token: at.token });
                    return Ok(VideoPage { items, next, age_ms });
                }
                items.push(item);
            }
            if page.next_page_token.is_empty() {
                return Ok(VideoPage { items, next: None, age_ms });
            }
            at = PageToken { skip: 0, token: page.next_page_token };
        }
    }

    /// The rows to list, each with its position on the page.
    fn matching<'a>(
        &'a self,
        videos: &'a [v1::Video],
    ) -> impl Iterator<Item = (usize, Value)> + 'a {
        let rows = videos.iter().enumerate().map(move |(no, video)| (no, video, row(video)));
        rows.filter(|(_, video, row)| self.filter.matches(video, row)).map(|(no, _, row)| (no, row))
    }
}

pub fn row(video: &v1::Video) -> Value {
    serde_json::to_value(VideoRow::new(video)).unwrap_or_default()
}

impl PageToken {
    pub fn parse(text: &str) -> Result<Self, Failure> {
        let split =
            text.split_once('.').and_then(|(skip, token)| Some((skip.parse().ok()?, token)));
        let (skip, token) = split.ok_or_else(|| {
            Failure::new(ErrorCode::Invalid, format!("`{text}` is not a page token"))
                .hint("use `next` of the previous page: `vsctl ls --json`")
        })?;
        Ok(Self { skip, token: token.to_owned() })
    }

    pub fn to_text(&self) -> String {
        format!("{}.{}", self.skip, self.token)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn page_tokens_read_back() {
        let token = PageToken { skip: 7, token: "a.b".to_owned() };
        assert_eq!(PageToken::parse(&token.to_text()).expect("valid"), token);
        assert!(PageToken::parse("x").is_err() && PageToken::parse("-1.x").is_err());
    }
}
