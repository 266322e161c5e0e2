//! A page of videos, filtered and sorted.
//!
//! A page token is `SKIP.TOKEN`: the token of a page of the server, and how many of its videos were
//! listed. Sorting needs the whole library, so the token of a sorted list has a number only.

use vs_core::{
    error::{ErrorCode, Failure},
    limit::PAGE_ITEMS_MAX,
};
use vs_wire::v1;

use super::filter::{Filter, Sort};

type Listed = Result<v1::ListVideosResponse, Failure>;

/// Which videos to list, and which page of them.
#[derive(Debug)]
pub struct Query {
    pub filter: Filter,
    /// The sort order. The default is newest first.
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

/// The response to a [`Query`].
#[derive(Debug)]
pub struct VideoPage {
    pub items: Vec<v1::Video>,
    /// None on the last page.
    pub next: Option<PageToken>,
    /// How out of date the page may be. Set only for a stale read.
    pub age_ms: Option<u64>,
}

impl Query {
    /// Reads a page with `list`, which gives one page of the server.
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
        let end = self.from.skip.saturating_add(self.limit);
        let mut items = Vec::new();
        let mut token = String::new();
        let mut age_ms = None;

        loop {
            let page = list(self.filter.request(PAGE_ITEMS_MAX, token)).await?;
            age_ms = age_ms.max(page.age_ms);
            items.extend(page.items.into_iter().filter(|video| self.filter.matches(video)));

            // Memory follows the page that is asked for, not the library.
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
        let mut items = Vec::new();
        let mut at = self.from.clone();
        let mut age_ms = None;

        // One video more than is listed is usually enough, and shows whether there is a next page.
        let needed = self.limit.saturating_add(at.skip).saturating_add(1);
        let mut asked = u32::try_from(needed).unwrap_or(u32::MAX).min(PAGE_ITEMS_MAX);

        loop {
            let page = list(self.filter.request(asked, at.token.clone())).await?;
            age_ms = age_ms.max(page.age_ms);

            for (position, video) in page.items.into_iter().enumerate().skip(at.skip) {
                if !self.filter.matches(&video) {
                    continue;
                }
                if items.len() == self.limit {
                    let next = Some(PageToken { skip: position, token: at.token });
                    return Ok(VideoPage { items, next, age_ms });
                }
                items.push(video);
            }

            if page.next_page_token.is_empty() {
                return Ok(VideoPage { items, next: None, age_ms });
            }
            at = PageToken { skip: 0, token: page.next_page_token };
            asked = PAGE_ITEMS_MAX;
        }
    }
}

impl PageToken {
    /// Reads what [`Self::to_text`] has written.
    pub fn parse(text: &str) -> Result<Self, Failure> {
        let split =
            text.split_once('.').and_then(|(skip, token)| Some((skip.parse().ok()?, token)));
        let (skip, token) = split.ok_or_else(|| {
            Failure::new(ErrorCode::Invalid, format!("invalid page token `{text}`"))
                .hint("use the `next` value from the previous page: `vsctl ls --json`")
        })?;
        Ok(Self { skip, token: token.to_owned() })
    }

    /// The token of a list that is paged by position, as a ranked search is.
    pub fn at_offset(offset: u64) -> Self {
        Self { skip: usize::try_from(offset).unwrap_or(usize::MAX), token: String::new() }
    }

    /// `None` for a token that goes on after a certain video.
    pub fn offset(&self) -> Option<u64> {
        self.token.is_empty().then_some(self.skip as u64)
    }

    /// The token as users see it.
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
